// The rules that code breaks by reading a variable.
import type { Place } from '../../util/errors.ts';
import { type LateCode, warnLater } from '../../util/late-warnings.ts';
import { perRun } from '../../util/run-scope.ts';
import { sharedValue } from '../../util/shared.ts';
import { strictError } from './strict.ts';
import { type StrictCode, withDeclaration } from './warning-codes.ts';

/** `isList`: the current run only lists hosts or tasks, and so stops at no rule. */
export const ruleMode = sharedValue('read-rules.2', () => perRun(() => ({ isList: false })));

/** Returns a function that raises the rule in the current run. It throws PlayError `input`, except in a list. */
export function ruleOnRead(code: StrictCode & LateCode): (text: string, place: () => Place) => void {
  const mode = ruleMode();
  return (text, place) => {
    if (!mode.isList) throw strictError(text, code).at(place());
    if (mode === ruleMode()) warnLater(withDeclaration(text, code), code);
  };
}
