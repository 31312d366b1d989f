// The one place where arguments and options are validated: the result has the declared type, or the call throws.
import { currentStack } from '../../util/caller.ts';
import type { Secret } from '../../util/secrets/secret.ts';
import { ownPlace } from '../../util/stack.ts';
import { type CheckContext, checkKeys } from '../mistakes/unknown-keys.ts';
import { mismatchError } from './argument-error.ts';
import { convert, noFindings } from './convert.ts';
import { checkNumericMode } from './numeric-modes.ts';
import { keysOfShapes, type ObjectShape } from './shape.ts';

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
