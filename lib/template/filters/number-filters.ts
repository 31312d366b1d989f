import { inputError } from '../../util/errors.ts';
import type { Operation } from '../operations.ts';
import { fixed } from '../python/arithmetic.ts';
import { PythonRandom, withoutSeed } from '../python/python-random.ts';
import { isFloat, isTrue, itemsOf, numberOf, plain, text, toFloat } from '../values.ts';

/** The letters of sizes, such as `2K` and `1.5GB`, from the smallest unit. */
const UNITS = 'BKMGTPEZY';

/** Filters for numbers, by name. */
export const numberFilters: Readonly<Record<string, Operation>> = {
  int: ['default base', (value, otherwise = 0, base = 10) => whole(plain(value), otherwise, numberOf(base))],
  float: [
    'default',
    (value, otherwise = toFloat(0)) => {
      const number = decimal(plain(value));
      return number === undefined ? otherwise : toFloat(number);
    },
  ],
  abs: ['', (value) => (isFloat(value) ? toFloat(Math.abs(numberOf(value))) : Math.abs(numberOf(value)))],
  round: [
    'precision method',
    (value, digits = 0, method = 'common') => {
      const rounded = round(value, numberOf(digits), text(method));
      return isFloat(value) || method !== 'common' ? toFloat(rounded) : rounded;
    },
  ],
  pow: ['y', (value, exponent) => toFloat(numberOf(value) ** numberOf(exponent))],
  root: [
    'base',
    (value, base = 2) =>
      toFloat(numberOf(base) === 2 ? Math.sqrt(numberOf(value)) : numberOf(value) ** (1 / numberOf(base))),
  ],
  log: ['base', (value, base) => toFloat(logarithm(numberOf(value), base))],
  random: ['start step seed', random],
  human_readable: ['isbits unit', humanReadable],
  human_to_bytes: ['default_unit isbits', bytes],
  filesizeformat: ['binary', (value, isBinary = false) => fileSize(numberOf(value), isTrue(isBinary))],
};

function whole(value: unknown, otherwise: unknown, base: number): unknown {
  if (typeof value === 'string') {
    const digits = value.trim().replaceAll('_', '').toLowerCase();
    if (base !== 10) {
      const number = Number.parseInt(digits.replace(/^0[xob]/, ''), base);
      return Number.isNaN(number) ? otherwise : number;
    }
  }
  const number = decimal(value);
  return number === undefined || !Number.isFinite(number) ? otherwise : Math.trunc(number);
}

function decimal(value: unknown): number | undefined {
  if (typeof value === 'number' || typeof value === 'boolean') return Number(value);
  if (typeof value !== 'string' || !/^\s*[-+]?(?:\d[\d_]*\.?\d*|\.\d+)(?:e[-+]?\d+)?\s*$/i.test(value))
    return undefined;
  return Number(value.replaceAll('_', ''));
}

/** As in Python, halves are rounded to the even neighbour. */
function round(value: unknown, digits: number, method: string): number {
  const factor = 10 ** digits;
  const scaled = numberOf(value) * factor;
  if (method === 'ceil') return Math.ceil(scaled) / factor;
  if (method === 'floor') return Math.floor(scaled) / factor;
  if (method !== 'common')
    throw inputError(`"round" has no method "${method}"`, { next: 'use common, ceil or floor' });
  if (digits > 0) return Number(fixed(numberOf(value), digits));
  const isHalf = Math.abs(scaled % 1) === 0.5;
  return (isHalf ? 2 * Math.round(scaled / 2) : Math.round(scaled)) / factor;
}

function logarithm(value: number, base: unknown): number {
  if (value <= 0) throw inputError('"log" needs a number greater than 0');
  if (base === undefined) return Math.log(value);
  return numberOf(base) === 10 ? Math.log10(value) : Math.log(value) / Math.log(numberOf(base));
}

/** An item of a list, or a number below another one. @throws PlayError `input` without a seed */
function random(value: unknown, start: unknown, step: unknown, seed: unknown): unknown {
  if (seed === undefined || seed === null)
    throw withoutSeed('random', '{{ 60 | random(seed=inventory_hostname) }}');
  const numbers = new PythonRandom(plain(seed));
  const end = plain(value);
  if (typeof end !== 'number') {
    const items = itemsOf(value);
    return items[numbers.below(items.length)];
  }
  const [from, by] = [numberOf(start ?? 0), numberOf(step || 1)];
  return from + by * numbers.below(Math.ceil((end - from) / by));
}

function humanReadable(value: unknown, isBits: unknown = false, unit: unknown = null): string {
  const size = numberOf(value);
  const [base, short] = isTrue(isBits) ? ['bits', 'b'] : ['Bytes', 'B'];
  const wanted = unit === null ? undefined : UNITS.indexOf(text(unit).toUpperCase());
  const fitting = [...UNITS].findLastIndex((_, i) => size >= 1024 ** i);
  const power = Math.max(0, wanted ?? fitting);
  return `${fixed(size / 1024 ** power, 2)} ${power === 0 ? base : UNITS.charAt(power) + short}`;
}

/** The number of bytes, or of bits, of a size such as `10M`, `2 KB` or `1.5G`. */
function bytes(value: unknown, otherwise: unknown = null, isBits: unknown = false): number {
  const written = text(value);
  const [, number = '', own] = /^\s*(\d*\.?\d*)\s*([A-Za-z]+)?/.exec(written) ?? [];
  const unit = own ?? (otherwise === null ? 'B' : text(otherwise));
  const [letter, name] = isTrue(isBits) ? ['b', 'bit'] : ['B', 'byte'];
  const power = UNITS.indexOf(unit.charAt(0).toUpperCase());
  const isUnit = unit.length === 1 || unit.charAt(1) === letter || unit.toLowerCase().includes(name);
  if (!/\d/.test(number) || power < 0 || !isUnit)
    throw inputError(`"${written}" is not a size`, { next: `write it as in 10M or 10M${letter}` });
  return round(Number(number) * 1024 ** power, 0, 'common');
}

function fileSize(size: number, isBinary: boolean): string {
  const base = isBinary ? 1024 : 1000;
  if (size === 1) return '1 Byte';
  if (size < base) return `${Math.trunc(size)} Bytes`;
  const power = [...UNITS].findLastIndex((_, i) => size >= base ** i);
  const letter = power === 1 && !isBinary ? 'k' : UNITS.charAt(power);
  return `${fixed(size / base ** power, 1)} ${letter}${isBinary ? 'iB' : 'B'}`;
}
