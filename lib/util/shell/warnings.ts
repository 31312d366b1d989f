import type { Traced } from '../caller.ts';
import { warnLater } from '../late-warnings.ts';
import { isEngineError, ownLine } from '../stack.ts';
import { isBundled } from '../user-caller.ts';

const lines = new WeakMap<Traced, string | undefined>();

/** Records a warning for a template of the user. `find` is not called for the templates of ts-play. */
export function checkTemplate(place: Traced | undefined, find: () => string | undefined): void {
  if (place === undefined || isBundled) return;
  if (!lines.has(place)) {
    const own = isEngineError(place) ? undefined : ownLine(place);
    lines.set(place, own && `${own.file}:${own.line}`);
  }
  const line = lines.get(place);
  const warning = line && find();
  if (warning) warnLater(`${line}: ${warning}`, 'script-quoting');
}
