import { inputError } from '../../util/errors.ts';
import { counted, lettersOf, reserve } from '../budget.ts';
import { attribute } from '../filters/paths.ts';
import type { Arguments } from '../operations.ts';
import { isFloat, kindOf, numberOf, text, written } from '../values.ts';
import { fixed } from './arithmetic.ts';

const FIELD = /\{\{|\}\}|\{(\w*)([^{}!:]*)(?:!([rs]))?(?::((?:[^{}]|\{\w*\})*))?\}|[{}]/g;
const SPEC = /^(?:(.)?([<>^=]))?([-+ ])?(#)?(0)?(\d*)([,_])?(?:\.(\d+))?([sdfxXob%])?$/su;
const BASES: Readonly<Record<string, number>> = { d: 10, x: 16, X: 16, o: 8, b: 2 };

/** Python's `str.format`. @throws PlayError `input` */
export function formatFields(pattern: string, { positional, named }: Arguments): string {
  let next = 0;
  const field = (found: string, name: string | undefined, path = '', conversion = '', spec = ''): string => {
    if (name === undefined) {
      if (found.length === 2) return found.charAt(0);
      throw inputError(`the format has a single "${found}"`, { next: `write ${found}${found}` });
    }
    const given = /^\d*$/.test(name) ? positional[name === '' ? next++ : Number(name)] : named.get(name);
    if (given === undefined) throw inputError(`no value for "${found}" in the format`);
    const value = path === '' ? given : attribute(given, path.replace(/\[(.*?)\]/g, '.$1').slice(1));
    const converted = conversion === '' ? value : conversion === 'r' ? written(value) : text(value);
    return counted(spec === '' ? text(converted) : formatted(converted, spec.replace(FIELD, field)));
  };
  return pattern.replace(FIELD, field);
}

function formatted(value: unknown, spec: string): string {
  const [found, fill, align, sign = '-', prefix, zero, width, group = '', digits, type = ''] =
    SPEC.exec(spec) ?? [];
  const refusal = () => inputError(`the format "${spec}" is not supported for ${kindOf(value)}`);
  if (found === undefined) throw refusal();
  const filler = fill ?? zero ?? ' ';
  if (kindOf(value) === 'a string' && 's'.includes(type)) {
    const kept = lettersOf(text(value)).slice(0, digits === undefined ? undefined : Number(digits));
    return padded(kept.join(''), Number(width), align ?? '<', filler);
  }
  const number = digitsOf(value, type, digits);
  if (number === undefined || (group !== '' && (zero || /[xXob]/.test(type)))) throw refusal();
  const start =
    (numberOf(value) < 0 ? '-' : sign.replace('-', '')) + (prefix && /[xXob]/.test(type) ? `0${type}` : '');
  const grouped = number.replace(/^\d+/, (whole) => whole.replace(/\B(?=(?:\d{3})+$)/g, group));
  const side = align ?? (zero ? '=' : '>');
  if (side === '=') return start + padded(grouped, Number(width) - start.length, '>', filler);
  return padded(start + grouped, Number(width), side, filler);
}

/** The number without its sign; undefined if the type does not fit. */
function digitsOf(value: unknown, type: string, digits: string | undefined): string | undefined {
  const size = Math.abs(numberOf(value));
  if (type === 'f') return fixed(size, Number(digits ?? 6));
  if (type === '%') return `${fixed(size * 100, Number(digits ?? 6))}%`;
  if (digits !== undefined || type === 's') return undefined;
  if (isFloat(value)) return type === '' ? text(value).replace(/^-/, '') : undefined;
  const based = size.toString(BASES[type]);
  return type === 'X' ? based.toUpperCase() : based;
}

/** @param align where the text is: `<`, `>` or `^` */
export function padded(value: string, width: number, align: string, fill: string): string {
  reserve(width * fill.length);
  const missing = Math.max(0, width - lettersOf(value).length);
  const left = align === '<' ? 0 : align === '>' ? missing : Math.floor(missing / 2);
  return fill.repeat(left) + value + fill.repeat(missing - left);
}
