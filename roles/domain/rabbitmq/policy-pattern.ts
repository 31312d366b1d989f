import { attempt } from '../errors.ts';

/** Whether the pattern of a policy matches a name. Undefined for syntax that only the broker's PCRE has. */
export function patternMatches(pattern: string, name: string): boolean | undefined {
  return attempt(() =>
    new RegExp(pattern.replace(/^\(\?i\)/, ''), pattern.startsWith('(?i)') ? 'i' : '').test(name),
  );
}
