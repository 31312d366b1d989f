// Compares and writes the values of settings as the server does.
import { posix } from 'node:path';
import { identifier, literal } from './sql.ts';

/** A setting as `pg_settings` defines it. */
export interface Definition {
  readonly name: string;
  readonly type: 'bool' | 'integer' | 'real' | 'enum' | 'string';
  readonly unit?: string | null;
  readonly min?: string | null;
  readonly max?: string | null;
  readonly choices?: readonly string[] | null;
}

/** The lists whose items ALTER SYSTEM quotes. The catalog does not mark them, so pg_dump has such a table too. */
const QUOTED_LISTS: Readonly<Record<string, 'names' | 'paths'>> = {
  search_path: 'names',
  temp_tablespaces: 'names',
  local_preload_libraries: 'paths',
  session_preload_libraries: 'paths',
  shared_preload_libraries: 'paths',
  oauth_validator_libraries: 'paths',
  unix_socket_directories: 'paths',
};

/** The units of memory and of time, in ascending order. */
const UNITS: readonly Readonly<Record<string, number>>[] = [
  { B: 1, kB: 2 ** 10, MB: 2 ** 20, GB: 2 ** 30, TB: 2 ** 40 },
  { us: 1, ms: 1e3, s: 1e6, min: 6e7, h: 36e8, d: 864e8 },
];

/** The text of a value, as a configuration file would have it. */
export function textOf(name: string, value: string | number | boolean | readonly string[]): string {
  if (typeof value === 'boolean') return value ? 'on' : 'off';
  if (typeof value !== 'object') return String(value);
  return value
    .map((item) => (name in QUOTED_LISTS && !/^[a-z_]+$/.test(item) ? identifier(item) : item))
    .join(', ');
}

/** The items of a quoted list; undefined for another setting. */
export function itemsOf(name: string, text: string): readonly string[] | undefined {
  if (!(name in QUOTED_LISTS)) return undefined;
  return [...text.matchAll(/"((?:[^"]|"")*)"|[^,\s](?:[^,]*[^,\s])?/g)].map(
    ([plain, quoted]) =>
      quoted?.replaceAll('""', '"') ?? (QUOTED_LISTS[name] === 'names' ? plain.toLowerCase() : plain),
  );
}

/** @param text undefined removes the setting from `postgresql.auto.conf` */
export function alterSystem(name: string, text: string | undefined): string {
  const key = name.split('.').map(identifier).join('.');
  if (text === undefined) return `ALTER SYSTEM RESET ${key};`;
  return `ALTER SYSTEM SET ${key} = ${(itemsOf(name, text) ?? [text]).map(literal)};`;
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

/** One spelling for all texts with the same meaning. */
export function normalize(definition: Definition, text: string): string {
  const { name, type } = definition;
  if (type === 'string') return JSON.stringify(itemsOf(name, text) ?? text);
  if (type === 'integer') return String(numberOf(definition, text));
  // The catalog shows six digits.
  if (type === 'real') return numberOf(definition, text).toPrecision(6);
  const choice = text
    .toLowerCase()
    .replace(/^(?:true|yes|1)$/, 'on')
    .replace(/^(?:false|no|0)$/, 'off');
  // The catalog lists these synonyms as two choices.
  return name === 'wal_compression' && type === 'enum' && choice === 'on' ? 'pglz' : choice;
}

/** Whether the server runs with a value. It respells some texts: a time zone, a path, or a `DateStyle`, which it also completes. */
export function isRunning(definition: Definition, text: string, running: string): boolean {
  if (normalize(definition, text) === normalize(definition, running)) return true;
  const words = (each: string) => each.toLowerCase().split(/\s*,\s*/);
  if (definition.name === 'datestyle') return words(text).every((word) => words(running).includes(word));
  if (definition.name.endsWith('timezone')) return text.toLowerCase() === running.toLowerCase();
  return /_(?:directory|file)$/.test(definition.name) && posix.join(text, '.') === running;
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
