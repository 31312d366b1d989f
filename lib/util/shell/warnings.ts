// Scripts are created anywhere in the user's code, also before a run begins. Their warnings wait here until a run reports them.
import type { Traced } from '../caller.ts';
import { currentScope, isInRun, perRun } from '../run-scope.ts';
import { sharedValue } from '../shared.ts';
import { isEngineError, ownLine } from '../stack.ts';
import { isBundled } from '../user-caller.ts';

const recorded = sharedValue('script-warnings.1', () => ({
  outsideRuns: new Set<string>(),
  byRun: new WeakMap<object, Set<string>>(),
}));
const reported = perRun(() => new Set<string>());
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
  if (!warning) return;
  const warnings = isInRun()
    ? (recorded.byRun.get(currentScope()) ?? new Set<string>())
    : recorded.outsideRuns;
  recorded.byRun.set(currentScope(), warnings.add(`${line}: ${warning}`));
}

/** The warnings that this run has not reported yet. Warnings from outside of runs belong only to the next run. */
export function scriptWarnings(): readonly string[] {
  const all = new Set([...recorded.outsideRuns, ...(recorded.byRun.get(currentScope()) ?? [])]);
  recorded.outsideRuns.clear();
  recorded.byRun.set(currentScope(), all);
  const fresh = [...all].filter((text) => !reported().has(text));
  for (const text of fresh) reported().add(text);
  return fresh;
}

/** Reports all warnings again: `apply` executes a playbook twice, and shows only the second execution. */
export function repeatScriptWarnings(): void {
  reported().clear();
}
