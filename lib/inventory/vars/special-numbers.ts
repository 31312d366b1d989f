import { toFloat, type WholeFloat } from '../../template/values.ts';
import { filePlace, type Place } from '../../util/errors.ts';
import { isCredential } from '../../util/secrets/credential-names.ts';

/** How numbers were written that have another value or another text in Ansible; by their place. */
const sources = new WeakMap<Place, string>();
const LEADING_ZERO = /^[-+]?0[\d_]+$/;
/** `1_000` is a string here. */
export const GROUPED = /^[-+]?[1-9]\d*(?:_\d+)+$/;
/** Such as the versions `8.0` and `1.10`. */
export const TRAILING_ZERO = /^\d+\.\d*0$/;
/** Such as the hash of a commit, `1234e56`. */
const EXPONENT = /^[-+]?\d+e\d+$/i;

/**
 * Whether it matters how a number was written: `2.0`, whose text keeps its fraction, and `0644`, which Ansible reads as an
 * octal number.
 */
export function isSpecialNumber(value: number, source: string, isFloat: boolean): boolean {
  if (TRAILING_ZERO.test(source)) return true;
  return (
    Number.isInteger(value) &&
    (isFloat || LEADING_ZERO.test(source) || /^[-+]?(?!0x)[\d_]*[.e]/i.test(source))
  );
}

/** Remembers how the number at this place was written; without a source, it is the same float in Ansible. */
export function markNumber(place: Place, source = '.0'): Place {
  sources.set(place, source);
  return place;
}

/** What {@link markNumber} has remembered. */
export function numberSource(place: Place): string | undefined {
  return sources.get(place);
}

/** The number as templates see it. */
export function specialNumber(value: number, place: Place): number | WholeFloat {
  const source = sources.get(place);
  return source === undefined || LEADING_ZERO.test(source) ? value : toFloat(value);
}

/** How the number at this place was written, if that was with a leading zero. */
export function octalText(place: Place): string | undefined {
  return LEADING_ZERO.exec(sources.get(place) ?? '')?.[0];
}

/** A warning for a number for which Ansible has another value: with a leading zero, underscores or an exponent. */
export function numberWarning(
  path: readonly string[],
  value: number | string,
  place: Place,
): string | undefined {
  const [name = ''] = path;
  const text = describeNumber(name, value, place);
  return text &&
    isCredential(
      path.filter((key) => !/^\d+$/.test(key)),
      sources.get(place) ?? '',
    )
    ? `${name} (${filePlace(place)}) has a credential that looks like a number, and so has another value in Ansible: quote it`
    : text;
}

function describeNumber(name: string, value: number | string, place: Place): string | undefined {
  const source = sources.get(place);
  if (source !== undefined && GROUPED.test(source))
    return `${name} (${filePlace(place)}) is a string, but in Ansible ${source} is a number: quote a string; write a number without _`;
  if (source !== undefined && EXPONENT.test(source))
    return `${name} (${filePlace(place)}) is ${value}, but in Ansible ${source} is a string: quote a string; write a number without the exponent`;
  const octal = Number.parseInt(source ?? '', 8);
  if (source === undefined || !LEADING_ZERO.test(source) || octal === value) return undefined;
  return `${name} (${filePlace(place)}) is ${value}, but in Ansible ${source} is ${/[89]/.test(source) ? 'a string' : `the octal number ${octal}`}: quote a file mode or other string; write other numbers without the 0`;
}
