// The one place where arguments and options are validated: the result has the declared type, or the call throws.
import { currentStack } from '../../util/caller.ts';
import { inputError, type Place } from '../../util/errors.ts';
import type { Secret } from '../../util/secrets/secret.ts';
import type { ObjectShape } from '../../util/shapes/shape.ts';
import { ownPlace } from '../../util/stack.ts';
import { type CheckContext, checkKeys, MISTAKE } from '../mistakes/unknown-keys.ts';
import { mismatchError } from './argument-error.ts';
import { convert, noFindings } from './convert.ts';
import { keysOfShapes } from './keys.ts';

/** These numbers are also usable modes when their decimal digits are read as octal. */
const AMBIGUOUS = [0o770, 0o777];

export interface Checked<T> {
  readonly value: T;
  /** About unknown keys. */
  readonly warnings: readonly string[];
  /** The secrets that `value` contains as plain values. */
  readonly revealed: readonly Secret[];
}

/**
 * Validates an object, and converts Ansible's spellings and secrets to the declared types.
 * @throws PlayError `input` for a wrong value or a misspelt key
 * @throws UnsetValue for `undefined` or `null` where a value is required
 */
export function checkShape<T>(given: T, shape: ObjectShape, context: CheckContext): Checked<T> {
  const findings = noFindings();
  const value = convert(given, [shape], '', findings) as T;
  const { mismatches, revealed, hasUnknownKeys } = findings;
  for (const [path, mode] of findings.modes)
    checkNumericMode(path, mode, () => ownPlace(context.origin ?? currentStack()));
  if (mismatches.length === 0 && !hasUnknownKeys) return { value, warnings: [], revealed };
  const { subject, origin = currentStack() } = context;
  const warnings = checkKeys(given, { ...context, keys: keysOfShapes(shape), origin });
  // Unset values come first: the search for their variable replaces other unset variables with a placeholder.
  const mismatch = mismatches.find((each) => (each.value ?? null) === null) ?? mismatches[0];
  if (mismatch) throw mismatchError(mismatch, subject, ownPlace(origin), warnings);
  return { value, warnings, revealed };
}

/**
 * Checks a file mode that was given as a number. The number 644 means '0644', so 0o644, which is 420, would mean '0420'.
 * @throws PlayError `input` if the number may have been an octal literal
 */
function checkNumericMode(path: string, value: number, place: () => Place | undefined): void {
  const isAmbiguous = AMBIGUOUS.includes(value);
  const isDigits = /^[0-7]+$/.test(String(value)) && isPlausible(Number.parseInt(String(value), 8));
  if (!isAmbiguous && (isDigits || value > 0o7777 || !isPlausible(value) || (value & 0o400) === 0)) return;
  const octal = value.toString(8);
  const what = `${path} is the number ${value} (0o${octal}), which is read as '${String(value).padStart(4, '0')}'`;
  const next = `write the mode as a string: '${octal.padStart(4, '0')}'`;
  throw inputError(what, { where: place(), next, cause: MISTAKE });
}

/** Whether the owner has every permission that the group and others have. */
function isPlausible(mode: number): boolean {
  return ((mode | (mode >> 3)) & ~(mode >> 6) & 0o7) === 0;
}
