import { Script } from '../sh.ts';
import { sharedValue } from '../shared.ts';

/** For long built-in scripts: the command that a reviewer needs to know. */
export const scriptSummaries = sharedValue('script-summaries.1', () => new WeakMap<object, string>());

/** The script without secrets, and with the summaries of its parts. */
export function summarized(script: Script): string {
  const parts = script.source?.values.filter((value) => value instanceof Script) ?? [];
  return (
    scriptSummaries.get(script) ??
    parts.reduce((text, part) => text.replace(String(part), () => summarized(part)), String(script))
  );
}
