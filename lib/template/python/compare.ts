import { inputError } from '../../util/errors.ts';
import { isMap, itemsOf, keysOf, kindOf, LazyMap, plain, text, valueAt } from '../values.ts';

/** Python's `==`. */
export function isEqual(left: unknown, right: unknown): boolean {
  const [a, b] = [plain(left), plain(right)];
  if (Array.isArray(a) && Array.isArray(b)) {
    return a.length === b.length && a.every((item, i) => isEqual(item, b[i]));
  }
  if (isMap(a) && isMap(b)) {
    const keys = keysOf(a);
    if (keys.length !== keysOf(b).length) return false;
    return keys.every((key) => {
      const other = valueAt(b, key);
      return other !== undefined && isEqual(valueAt(a, key), other);
    });
  }
  return isNumeric(a) && isNumeric(b) ? Number(a) === Number(b) : a === b;
}

/** Negative if `left` is less than `right`, positive if it is greater. @throws PlayError `input` for different types */
export function order(left: unknown, right: unknown): number {
  const [a, b] = [plain(left), plain(right)];
  if (isNumeric(a) && isNumeric(b)) return Number(a) - Number(b);
  if (typeof a === 'string' && typeof b === 'string') return a < b ? -1 : a > b ? 1 : 0;
  if (Array.isArray(a) && Array.isArray(b)) {
    const differing = a.findIndex((item, i) => i >= b.length || !isEqual(item, b[i]));
    if (differing < 0) return a.length - b.length;
    return differing >= b.length ? 1 : order(a[differing], b[differing]);
  }
  throw inputError(`can't compare ${kindOf(a)} with ${kindOf(b)}`, {
    next: 'convert one of them, for example with the filter int',
  });
}

/** Python's `item in list`. */
export function contains(list: unknown, item: unknown): boolean {
  const known = plain(list);
  if (typeof known === 'string') {
    const part = plain(item);
    if (typeof part === 'string') return known.includes(part);
    throw inputError(`can't look for ${kindOf(part)} in a string`);
  }
  if (known instanceof LazyMap) return known.has(text(item));
  if (isMap(known)) return keysOf(known).includes(text(item));
  return itemsOf(known).some((each) => isEqual(each, item));
}

/** Whether one of the comparison operators of an expression holds. */
export function compares(sign: string, left: unknown, right: unknown): boolean {
  if (sign === '==' || sign === '!=') return isEqual(left, right) === (sign === '==');
  if (sign === 'in') return contains(right, left);
  if (sign === 'not in') return !contains(right, left);
  const difference = order(left, right);
  if (sign === '<') return difference < 0;
  if (sign === '<=') return difference <= 0;
  return sign === '>' ? difference > 0 : difference >= 0;
}

export function isNumeric(value: unknown): value is number | boolean {
  return typeof value === 'number' || typeof value === 'boolean';
}
