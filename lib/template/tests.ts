import { inputError } from '../util/errors.ts';
import { Secret } from '../util/secrets/secret.ts';
import type { Operation } from './operations.ts';
import { compares, contains, isEqual } from './python/compare.ts';
import { isMatch, regexFlags } from './python/regex.ts';
import { ValueSet } from './python/value-set.ts';
import { isFloat, isMap, isTrue, itemsOf, kindOf, numberOf, text, Undefined } from './values.ts';

const isText = (value: unknown) => typeof value === 'string' || value instanceof Secret;
const isSequence = (value: unknown) => isText(value) || Array.isArray(value) || isMap(value);
const compare =
  (sign: string): Operation[1] =>
  (value, other) =>
    compares(sign, value, other);
const matches =
  (isAtStart: boolean): Operation[1] =>
  (value, pattern, ignoreCase = false, multiline = false) =>
    isMatch(text(value), text(pattern), regexFlags(ignoreCase, multiline), isAtStart);

/** Tests, as in `x is defined`, by name. */
export const tests: Readonly<Record<string, Operation>> = {
  defined: ['', (value) => !(value instanceof Undefined)],
  undefined: ['', (value) => value instanceof Undefined],
  none: ['', (value) => value === null],
  true: ['', (value) => value === true],
  false: ['', (value) => value === false],
  boolean: ['', (value) => typeof value === 'boolean'],
  string: ['', isText],
  number: ['', (value) => isFloat(value) || ['number', 'boolean'].includes(typeof value)],
  integer: ['', (value) => Number.isInteger(value)],
  float: ['', isFloat],
  mapping: ['', (value) => isMap(value)],
  sequence: ['', isSequence],
  iterable: ['', (value) => (value instanceof Undefined ? value.fail() : isSequence(value))],
  in: ['seq', (value, list) => contains(list, value)],
  contains: ['item', (value, item) => contains(value, item)],
  odd: ['', (value) => Math.abs(numberOf(value) % 2) === 1],
  even: ['', (value) => numberOf(value) % 2 === 0],
  divisibleby: ['num', (value, by) => numberOf(value) % numberOf(by) === 0],
  lower: ['', (value) => isCase(text(value), text(value).toLowerCase())],
  upper: ['', (value) => isCase(text(value), text(value).toUpperCase())],
  sameas: ['other', (value, other) => kindOf(value) === kindOf(other) && isEqual(value, other)],
  eq: ['other', compare('==')],
  equalto: ['other', compare('==')],
  '==': ['other', compare('==')],
  ne: ['other', compare('!=')],
  '!=': ['other', compare('!=')],
  lt: ['other', compare('<')],
  lessthan: ['other', compare('<')],
  '<': ['other', compare('<')],
  le: ['other', compare('<=')],
  '<=': ['other', compare('<=')],
  gt: ['other', compare('>')],
  greaterthan: ['other', compare('>')],
  '>': ['other', compare('>')],
  ge: ['other', compare('>=')],
  '>=': ['other', compare('>=')],
  match: ['pattern ignorecase multiline', matches(true)],
  search: ['pattern ignorecase multiline', matches(false)],
  regex: ['pattern ignorecase multiline', matches(false)],
  version: ['version operator', isVersion],
  version_compare: ['version operator', isVersion],
  truthy: ['', isTrue],
  falsy: ['', (value) => !isTrue(value)],
  any: ['', (value) => itemsOf(value).some(isTrue)],
  all: ['', (value) => itemsOf(value).every(isTrue)],
  subset: ['other', (value, other) => isSubset(value, other)],
  superset: ['other', (value, other) => isSubset(other, value)],
};

/** Whether a text that contains letters is in one case. */
function isCase(value: string, converted: string): boolean {
  return value === converted && value.toLowerCase() !== value.toUpperCase();
}

/** Compares versions part by part: numbers as numbers, letters as text. */
function isVersion(value: unknown, other: unknown, operator: unknown = 'eq'): boolean {
  const [left, right] = [parts(text(value)), parts(text(other))];
  const first = left.findIndex((part, i) => part !== right[i]);
  const difference =
    first < 0
      ? left.length - right.length
      : right[first] === undefined
        ? 1
        : comparePart(left[first], right[first]);
  const sign = { eq: '==', '=': '==', ne: '!=', '<>': '!=', lt: '<', le: '<=', gt: '>', ge: '>=' }[
    text(operator)
  ];
  const known = sign ?? text(operator);
  if (['==', '!=', '<', '<=', '>', '>='].includes(known)) return compares(known, difference, 0);
  throw inputError(`"version" has no operator "${known}"`, { next: 'use one of ==, !=, <, <=, >, >=' });
}

function parts(version: string): readonly (string | number)[] {
  return (version.match(/\d+|[a-z]+/gi) ?? []).map((part) => (/^\d/.test(part) ? Number(part) : part));
}

function comparePart(left: string | number | undefined, right: string | number | undefined): number {
  if (typeof left === typeof right) return compares('<', left, right) ? -1 : 1;
  throw inputError(
    `can't compare the versions: "${left}" and "${right}" are at the same position, but only one is a number`,
  );
}

function isSubset(part: unknown, whole: unknown): boolean {
  const items = Array.isArray(whole) ? new ValueSet(whole) : undefined;
  return itemsOf(part).every((item) => items?.has(item) ?? contains(whole, item));
}
