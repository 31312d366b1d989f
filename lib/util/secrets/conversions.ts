// A secret becomes `***` in an ordinary string. That string can be stored, encoded and used at any later time, so every conversion
// in the user's code is recorded. Runs warn about them, and refuse tasks that contain the mask.

import { filePlace } from '../errors.ts';
import { warnLater } from '../late-warnings.ts';
import { currentScope, isInRun } from '../run-scope.ts';
import { sharedValue } from '../shared.ts';
import { ownLine } from '../stack.ts';
import { deepTrace, isCalledByUser } from '../user-caller.ts';

/** What a secret is shown as. */
export const MASK = '***';

/** A line of the user's code that has converted a secret to a string. */
export interface Conversion {
  readonly place: { readonly file: string; readonly line: number };
  count: number;
  /** Whether the line was executed outside of a run, as at the top of a module. Every run may use such a string. */
  isOutsideRun: boolean;
  readonly runs: WeakSet<object>;
}

const byLine = sharedValue('secret-conversions.1', () => new Map<string, Conversion>());

/** Records a conversion, unless ts-play itself makes it to show a value. @param called the function that makes the mask */
export function recordConversion(called: (...args: never[]) => unknown): void {
  const place = isCalledByUser(called) ? ownLine(deepTrace(called)) : undefined;
  if (place === undefined) return;
  const key = `${place.file}:${place.line}`;
  const conversion = byLine.get(key) ?? { place, count: 0, isOutsideRun: false, runs: new WeakSet() };
  conversion.count += 1;
  conversion.isOutsideRun ||= !isInRun();
  conversion.runs.add(currentScope());
  byLine.delete(key);
  byLine.set(key, conversion);
  const text = `${filePlace(place)}: a string gets ${MASK} instead of a secret: for a host, write secret\`…\`, secretJson(…) or secret(encode(password.reveal())); to log it, pass the secret itself to console.log or debug`;
  warnLater(text, 'secret-as-text', 'every');
}

/** All conversions of this process, the latest last. */
export function allConversions(): readonly Conversion[] {
  return [...byLine.values()];
}

/** The conversions of the current run, and the conversions outside of runs. */
export function currentConversions(): readonly Conversion[] {
  return allConversions().filter(({ isOutsideRun, runs }) => isOutsideRun || runs.has(currentScope()));
}
