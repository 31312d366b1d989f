// The rules of strict mode that code breaks by reading a variable.
import type { Place } from '../../util/errors.ts';
import { type LateCode, warnLater } from '../../util/late-warnings.ts';
import { perRun } from '../../util/run-scope.ts';
import { sharedValue } from '../../util/shared.ts';
import { strictError } from '../results/strict.ts';
import { isFatal, type StrictCode, type Strictness, withDeclaration } from '../results/warning-codes.ts';

const reads = sharedValue('read-rules.1', () =>
  perRun(() => ({ strict: false as Strictness, level: false as Strictness })),
);

/** Sets the level of the current run. A list stops at no rule. */
export function watchReads(level: Strictness = false, isList = false): void {
  Object.assign(reads(), { level, strict: !isList && level });
}

/** The level of the current run or list. */
export function currentLevel(): number {
  return Number(reads().level);
}

/** Whether the current run or list has the level of a rule. */
export function hasLevelOf(code: StrictCode): boolean {
  return isFatal(code, reads().level);
}

/** Whether the current run stops at a rule. */
export function isFatalRead(code: StrictCode): boolean {
  return isFatal(code, reads().strict);
}

/** Returns a function that raises the rule in the current run. It throws PlayError `input` from the rule's level. */
export function ruleOnRead(code: StrictCode & LateCode): (text: string, place: () => Place) => void {
  const run = reads();
  return (text, place) => {
    if (isFatal(code, run.strict)) throw strictError(text, code).at(place());
    if (run === reads()) warnLater(withDeclaration(text, code), code);
  };
}
