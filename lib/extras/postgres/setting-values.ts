// Compares and writes the values of settings as the server does.
import { identifier, literal } from './sql.ts';

/** A setting as the server defines it. */
export interface Definition {
  readonly name: string;
  readonly type: 'bool' | 'integer' | 'real' | 'enum' | 'string';
  readonly unit?: string | null;
  readonly min?: string | null;
  readonly max?: string | null;
  readonly choices?: readonly string[] | null;
  /** For a list: whether SQL quotes its items. That is `unknown` for a setting that no session can change. */
  readonly list?: 'quoted' | 'unknown' | null;
}

export type Value = string | number | boolean | readonly string[];

/** The units of memory and of time, in ascending order. */
const UNITS: readonly Readonly<Record<string, number>>[] = [
  { B: 1, kB: 2 ** 10, MB: 2 ** 20, GB: 2 ** 30, TB: 2 ** 40 },
  { us: 1, ms: 1e3, s: 1e6, min: 6e7, h: 36e8, d: 864e8 },
];

/** The text of a value, as a configuration file would have it. */
export function textOf(value: Value, isQuoted = false): string {
  if (typeof value === 'boolean') return value ? 'on' : 'off';
  if (typeof value !== 'object') return String(value);
  return value.map((item) => (isQuoted && !/^[a-z_]+$/.test(item) ? identifier(item) : item)).join(', ');
}

/** The items of a value, if the setting is a list. Names of schemas and tablespaces are in lower case unless they have quotes. */
export function itemsOf(name: string, value: Value): readonly string[] {
  if (typeof value === 'object') return value;
  const hasNames = name === 'search_path' || name === 'temp_tablespaces';
  return [...textOf(value).matchAll(/"((?:[^"]|"")*)"|[^,\s](?:[^,]*[^,\s])?/g)].flatMap(
    ([plain, quoted]) => (quoted?.replaceAll('""', '"') ?? (hasNames ? plain.toLowerCase() : plain)) || [],
  );
}

/** The name of a setting in SQL. */
export function keyOf(name: string): string {
  return name.split('.').map(identifier).join('.');
}

/** `NAME = VALUE` in SQL. A quoted list must have an item. */
export function assignment(name: string, value: Value, isQuoted = false): string {
  return `${keyOf(name)} = ${(isQuoted ? itemsOf(name, value) : [textOf(value)]).map(literal)}`;
}

/** Rounds a half to the even number, as C's `rint` does. */
function rounded(number: number): number {
  return Math.abs(number % 1) === 0.5 ? 2 * Math.round(number / 2) : Math.round(number);
}

/** In the setting's own unit; NaN if the text is invalid. */
function numberOf({ type, unit }: Definition, text: string): number {
  const [, digits = 'NaN', suffix] =
    /^\s*(0x[\da-f]+|[-+]?[\d.]+(?:e[-+]?\d+)?)\s*([a-z]*)\s*$/i.exec(text) ?? [];
  let number = type === 'integer' && /^0\d+$/.test(digits) ? Number(`0o${digits}`) : Number(digits);
  if (suffix) {
    const [, factor, base = ''] = /^(\d*)(.*)/.exec(unit ?? '') ?? [];
    const sizes = UNITS.find((each) => base in each) ?? {};
    const size = sizes[suffix] ?? Number.NaN;
    // A fraction is first rounded to the next smaller unit.
    const step = Object.values(sizes).findLast((each) => each < size);
    number =
      (step ? rounded((number * size) / step) * step : number * size) /
      (Number(factor || 1) * (sizes[base] ?? 1));
  }
  return type === 'integer' ? rounded(number) : number;
}

/** One spelling for the texts that have the same meaning for every setting of a type. */
function normalize(definition: Definition, text: string): string {
  const { type } = definition;
  if (type === 'string') return text;
  if (type === 'integer') return String(numberOf(definition, text));
  // The catalog shows six digits.
  if (type === 'real') return numberOf(definition, text).toPrecision(6);
  return text
    .toLowerCase()
    .replace(/^(?:true|yes|1)$/, 'on')
    .replace(/^(?:false|no|0)$/, 'off');
}

/** Whether the server's text certainly means this value. A running value may have another spelling that only the server knows. */
export function isSame(definition: Definition, value: Value, text: string | undefined): boolean {
  const { name, list } = definition;
  if (text === undefined) return false;
  if (list && JSON.stringify(itemsOf(name, value)) === JSON.stringify(itemsOf(name, text))) return true;
  return list !== 'quoted' && normalize(definition, textOf(value)) === normalize(definition, text);
}

/** A condition that holds only if the column `text` has the value, as the server stores it. */
export function isStored(definition: Definition, value: Value): string {
  const { name, list } = definition;
  const items = `ARRAY(SELECT quote_ident(unnest(ARRAY[${itemsOf(name, value).map(literal)}]::text[])))`;
  const texts = [
    ...(isSame(definition, value, textOf(value)) ? [literal(textOf(value))] : []),
    ...(list ? [`array_to_string(${items}, ', ')`] : []),
  ];
  return `text = ANY (ARRAY[${texts}]::text[])`;
}

/** @throws Error for a value that the definition rules out. The server checks other texts before it writes them. */
export function validateValue(definition: Definition, text: string): void {
  const { name, type, unit, min, max } = definition;
  const value = normalize(definition, text);
  const choices = type === 'bool' ? ['on', 'off'] : definition.choices;
  if (choices && !choices.some((each) => each.toLowerCase() === value))
    throw new Error(`"${text}" is not a value of ${name}: write one of ${choices.join(', ')}`);
  if (!min || (Number(value) >= Number(min) && Number(value) <= Number(max))) return;
  const units = Object.keys(UNITS.find((each) => (unit ?? '').replace(/^\d+/, '') in each) ?? {});
  const inUnits = unit ? ` in units of ${unit}, or a number with one of ${units.join(', ')}` : '';
  throw new Error(`"${text}" is not a value of ${name}: write a number from ${min} to ${max}${inUnits}`);
}
