// The rules of strict mode that code breaks by reading a variable.
import type { Place } from '../../util/errors.ts';
import { perRun } from '../../util/run-scope.ts';
import { strictError } from '../results/strict.ts';
import type { CodedWarn } from '../results/warning.ts';
import { isFatal, type StrictCode, type Strictness, withDeclaration } from '../results/warning-codes.ts';

/** The setting of the current run, and its warnings. A warning loses its code when it is reported. */
const reads = perRun(() => ({
  strict: false as Strictness,
  warnings: new Map<string, StrictCode | undefined>(),
}));

/** Begins an execution of a playbook. `apply` executes a playbook twice, and shows only the second execution. */
export function watchReads(strict: Strictness = false): void {
  reads().strict = strict;
  reads().warnings.clear();
}

/** Returns a function that raises the rule in the current run. It throws PlayError `input` from the rule's level. */
export function ruleOnRead(code: StrictCode): (text: string, place: () => Place) => void {
  const run = reads();
  return (text, place) => {
    if (isFatal(code, run.strict)) throw strictError(text, code).at(place());
    if (!run.warnings.has(text)) run.warnings.set(text, code);
  };
}

/** Reports the warnings that the run has not reported yet. */
export function reportReads(warn: CodedWarn): void {
  const { warnings } = reads();
  for (const [text, code] of warnings) {
    warnings.set(text, undefined);
    if (code) warn(withDeclaration(text, code), code);
  }
}
