// The types that are checked as a whole. An interface that uses one of these names gets its check at run time.
import { types } from 'node:util';
import { isMap } from '../is-map.ts';
import { Secret } from '../secrets/secret.ts';
import { Script } from '../sh.ts';

/** A whole number. */
export type Integer = number;
/** A whole number, 0 or more. */
export type NonNegativeInteger = number;
/** A whole number, 1 or more. */
export type PositiveInteger = number;
/** A finite number, 0 or more. */
export type NonNegativeNumber = number;
/** A number above 0. */
export type PositiveNumber = number;
/** A whole number from 1 to 65535. */
export type Port = number;
/** An octal file mode such as `'0644'`, or a symbolic one such as `'u=rw,go=r'`. */
export type Mode = string;
/** A whole number above 0, or `Infinity`. */
export type Count = number;
/** A number of seconds, 0 or more, or `Infinity`. */
export type Seconds = number;
/** A string that is not empty. */
export type NonEmptyString = string;
/** One string or several, but not none: that would stand for a default, such as the project's whole inventory. */
export type NonEmptyStrings = string | readonly string[];
/** True, false or an absolute path. */
export type UndoSetting = boolean | string;

export const OCTAL_MODE = /^0?[0-7]{3,4}$/;
/** Without `u`, `g`, `o` or `a`, chmod follows the umask. That is accepted only where 022 makes no difference, as in `+x`. */
const MODE_CLAUSE = /^(?:[ugoa]+(?:[-+=](?:[ugo]|[rwxXst]*))+|[-+][rxXt]+)$/;

/** Whether it is an octal or a symbolic mode. */
export function isMode(mode: string): boolean {
  return OCTAL_MODE.test(mode) || mode.split(',').every((clause) => MODE_CLAUSE.test(clause));
}

interface Scalar {
  /** The allowed values, for error messages. */
  readonly description: string;
  readonly accepts: (value: unknown) => boolean;
}

const scalar = (description: string, accepts: Scalar['accepts']): Scalar => ({ description, accepts });
const numeric = (description: string, accepts: (value: number) => boolean): Scalar =>
  scalar(description, (value) => typeof value === 'number' && accepts(value));
const having = (description: string, ...keys: readonly string[]): Scalar =>
  scalar(description, (value) => isMap(value) && keys.every((key) => key in value));
const isFilled = (value: unknown): boolean => typeof value === 'string' && value.trim() !== '';

/** By the name of the type in TypeScript. */
export const SCALARS = {
  string: scalar('a string', (value) => typeof value === 'string'),
  boolean: scalar('true or false', (value) => typeof value === 'boolean'),
  number: numeric('a number', (value) => !Number.isNaN(value)),
  null: scalar('null', (value) => value === null),
  function: scalar('a function', (value) => typeof value === 'function'),
  object: scalar('an object', (value) => isMap(value) && !(value instanceof Secret)),
  unknown: scalar('any value', () => true),
  Secret: scalar('a secret', (value) => value instanceof Secret),
  Script: scalar('a script (sh`…`)', (value) => value instanceof Script),
  RegExp: scalar('a regular expression', types.isRegExp),
  Integer: numeric('a whole number', Number.isInteger),
  NonNegativeInteger: numeric('a whole number, 0 or more', (value) => Number.isInteger(value) && value >= 0),
  PositiveInteger: numeric('a whole number above 0', (value) => Number.isInteger(value) && value > 0),
  NonNegativeNumber: numeric('a number, 0 or more', (value) => Number.isFinite(value) && value >= 0),
  PositiveNumber: numeric('a number above 0', (value) => value > 0),
  Port: numeric('a number from 1 to 65535', (value) => Number.isInteger(value) && value > 0 && value < 65536),
  Mode: scalar(
    "an octal string such as '0644' or a symbolic mode such as 'u=rw,go=r'",
    (value) => typeof value === 'string' && isMode(value),
  ),
  Count: numeric('a positive whole number', (value) => value > 0 && value === Math.floor(value)),
  Seconds: numeric('a number of seconds', (value) => value >= 0),
  NonEmptyString: scalar('a string that is not empty', isFilled),
  NonEmptyStrings: scalar(
    'a string or a list of strings, not empty',
    (value) => [value].flat().length > 0 && [value].flat().every(isFilled),
  ),
  UndoSetting: scalar(
    'true, false or an absolute path without a final slash',
    (value) => typeof value === 'boolean' || (typeof value === 'string' && /^\/.*[^/]$/.test(value)),
  ),
  AbortSignal: having('an AbortSignal', 'aborted'),
  Stream: having('a writable stream', 'write'),
  Reporter: having('a reporter', 'onEvent', 'end'),
  Inventory: having('the result of await loadInventory(…)', 'hosts', 'groups'),
  InventoryData: scalar('inventory data', (value) => isMap(value) && !types.isPromise(value)),
  ExtraVars: having("the result of await parseExtraVars(['name=value'])", 'vars'),
} as const;
