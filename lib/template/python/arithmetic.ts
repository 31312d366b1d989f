import { inputError, type PlayError } from '../../util/errors.ts';
import { LIMITS } from '../../util/limits.ts';
import { reserve, spend } from '../budget.ts';
import { isFloat, isMap, kindOf, numberOf, plain, text, toFloat, valueAt } from '../values.ts';
import { isNumeric } from './compare.ts';

/** The result of an arithmetic operator, with Python's rules. @throws PlayError `input` for types that don't fit */
export function calculate(sign: string, left: unknown, right: unknown): unknown {
  const [a, b] = [plain(left), plain(right)];
  if (sign === '~') return text(left) + text(right);
  if (sign === '+') {
    if (typeof a === 'string' && typeof b === 'string') return a + b;
    if (Array.isArray(a) && Array.isArray(b)) return [...a, ...b];
  }
  if (sign === '*') {
    const repeated = repeat(a, b) ?? repeat(b, a);
    if (repeated !== undefined) return repeated;
  }
  if (sign === '%' && typeof a === 'string') return format(a, Array.isArray(b) ? b : [right]);
  if (!isNumeric(a) || !isNumeric(b)) throw mismatch(sign, a, b);
  const result = compute(sign, Number(a), Number(b));
  return sign === '/' || isFloat(left) || isFloat(right) ? toFloat(result) : result;
}

/** Python's `"-" * 3` and `[0] * 3`; undefined if the values are no such pair. */
function repeat(value: unknown, times: unknown): unknown {
  if (!isNumeric(times) || Number(times) % 1 !== 0 || (typeof value !== 'string' && !Array.isArray(value)))
    return undefined;
  const count = value.length === 0 ? 0 : Math.max(0, Number(times));
  if (count * value.length > LIMITS.templateItems)
    throw inputError(
      `the result of a template is too large: "*" makes more than ${LIMITS.templateItems} items`,
    );
  if (typeof value === 'string') return value.repeat(count);
  return Array.from({ length: count }, () => value).flat();
}

function compute(sign: string, a: number, b: number): number {
  if (sign === '+') return a + b;
  if (sign === '-') return a - b;
  if (sign === '*') return a * b;
  if (sign === '**') return a ** b;
  if (b === 0) throw inputError('division by zero');
  if (sign === '/') return a / b;
  // As in Python, the result of % has the sign of the divisor.
  return sign === '//' ? Math.floor(a / b) : a - b * Math.floor(a / b);
}

function mismatch(sign: string, a: unknown, b: unknown): PlayError {
  const isText = [a, b].some((value) => typeof value === 'string');
  return inputError(`"${sign}" does not work with ${kindOf(a)} and ${kindOf(b)}`, {
    next: isText ? 'join strings with ~, or convert a string to a number with the filter int' : undefined,
  });
}

/** Python's `%` for strings: `%s`, `%d`, `%05.1f`, `%x`, `%(name)s`. @throws PlayError `input` for other formats */
export function format(pattern: string, values: readonly unknown[]): string {
  let next = 0;
  const formatted = pattern.replace(
    /%(?:\((\w+)\))?([-+ 0#]*)(\d*)(?:\.(\d+))?([a-zA-Z%])/g,
    (
      found,
      name: string | undefined,
      flags: string,
      width: string,
      digits: string | undefined,
      type: string,
    ) => {
      if (type === '%') return '%';
      const [map] = values;
      const value = name === undefined ? values[next++] : isMap(map) ? valueAt(map, name) : undefined;
      if (value === undefined) throw inputError(`no value for "${found}" in the format`);
      const result = convert(value, type, digits, found);
      reserve(Number(width));
      spend(Math.max(result.length, Number(width)));
      const signed =
        flags.includes('+') && 'dif'.includes(type) && !result.startsWith('-') ? `+${result}` : result;
      if (flags.includes('-')) return signed.padEnd(Number(width));
      if (!flags.includes('0') || type === 's') return signed.padStart(Number(width));
      const [, sign = '', rest = ''] = /^([-+]?)(.*)$/s.exec(signed) ?? [];
      return sign + rest.padStart(Number(width) - sign.length, '0');
    },
  );
  if (next < values.length && !/%\(/.test(pattern))
    throw inputError('the format has fewer placeholders than values');
  return formatted;
}

function convert(value: unknown, type: string, digits: string | undefined, found: string): string {
  if (type === 's') return text(value).slice(0, digits === undefined ? undefined : Number(digits));
  if (type === 'f') return fixed(numberOf(value), Number(digits ?? 6));
  const whole = 'dixXo'.includes(type) ? Math.trunc(numberOf(value)) : undefined;
  if (whole === undefined) throw inputError(`the format "${found}" is not supported`);
  if (type === 'd' || type === 'i') return String(whole);
  const based = whole.toString(type === 'o' ? 8 : 16);
  return type === 'X' ? based.toUpperCase() : based;
}

/** Python's `%.2f`: of two numbers that are equally near, the even one. */
export function fixed(value: number, digits: number): string {
  const factor = 10 ** digits;
  const isHalf = Number.isInteger(value * 2 ** (digits + 1)) && Math.abs((value * factor) % 1) === 0.5;
  return (isHalf ? (2 * Math.round((value * factor) / 2)) / factor : value).toFixed(digits);
}
