import { toFloat, type WholeFloat } from '../values.ts';

/** A value that a text without quotes can have in YAML 1.1, the version that Ansible reads and writes. */
export type Word = string | number | boolean | null | WholeFloat;

const BOOLEANS: ReadonlyMap<string, boolean> = new Map(
  Object.entries({ yes: true, true: true, on: true, no: false, false: false, off: false }).flatMap(
    ([word, value]) => [
      [word, value],
      [word.toUpperCase(), value],
      [word.charAt(0).toUpperCase() + word.slice(1), value],
    ],
  ),
);
const NULLS: ReadonlySet<string> = new Set(['', '~', 'null', 'Null', 'NULL']);
const INTEGER = /^[-+]?(?:0b[01_]+|0x[\da-fA-F_]+|0[0-7_]*|[1-9][\d_]*(?::[0-5]?\d)+|[1-9][\d_]*)$/;
const FLOAT =
  /^(?:[-+]?\d[\d_]*\.[\d_]*(?:[eE][-+]\d+)?|\.\d[\d_]*(?:[eE][-+]\d+)?|[-+]?\d[\d_]*(?::[0-5]?\d)+\.[\d_]*)$/;
const SPECIAL_FLOAT = /^(?:[-+]?\.(?:inf|Inf|INF)|\.(?:nan|NaN|NAN))$/;
const DATE =
  /^\d{4}-(?:\d\d-\d\d|\d\d?-\d\d?(?:[Tt]|[ \t]+)\d\d?:\d\d:\d\d(?:\.\d*)?(?:[ \t]*(?:Z|[-+]\d\d?(?::\d\d)?))?)$/;

/** Whether a text without quotes would be read as something else than this text. */
export function needsQuotes(text: string): boolean {
  return (
    typeof wordValue(text) !== 'string' ||
    SPECIAL_FLOAT.test(text) ||
    DATE.test(text) ||
    /^(?:=|<<)$/.test(text)
  );
}

/** The value of a text without quotes. Dates stay texts. */
export function wordValue(text: string): Word {
  if (NULLS.has(text)) return null;
  const isFloat = FLOAT.test(text);
  if (isFloat || INTEGER.test(text)) {
    const value = numberValue(text.replaceAll('_', '').toLowerCase());
    return isFloat ? toFloat(value) : value;
  }
  return BOOLEANS.get(text) ?? text;
}

function numberValue(text: string): number {
  const [, sign = '', digits = ''] = /^([-+]?)(.*)$/.exec(text) ?? [];
  // 1:30 is 90: such numbers have the base 60.
  const value = digits.includes(':')
    ? digits.split(':').reduce((sum, part) => sum * 60 + Number(part), 0)
    : Number(/^0[0-7]+$/.test(digits) ? `0o${digits}` : digits);
  return sign === '-' ? -value : value;
}
