import { inputError, type Place } from '../../util/errors.ts';
import { MISTAKE } from '../mistakes/unknown-keys.ts';

/** These numbers are also usable modes when their decimal digits are read as octal. */
const AMBIGUOUS = [0o770, 0o777];

/**
 * Checks a file mode that was given as a number. The number 644 means '0644', so 0o644, which is 420, would mean '0420'.
 * @throws PlayError `input` if the number may have been an octal literal
 */
export function checkNumericMode(path: string, value: number, place: () => Place | undefined): void {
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
