import type { ValidateFunction } from 'ajv';
import { recordCredentials } from '../../inventory/vars/credentials.ts';
import { quickAjv } from '../../util/ajv.ts';
import { isMap } from '../../util/is-map.ts';
import { isPlainlyValid } from '../../util/plainly-valid.ts';
import { isDecrypted, namedSecret, originOf } from '../../util/secrets/decrypted-secret.ts';
import type { Origin } from '../../util/secrets/origin.ts';
import { recordPlainValue } from '../../util/secrets/plain-values.ts';
import { Secret, secret, secretsIn } from '../../util/secrets/secret.ts';
import { fromText } from './from-text.ts';
import type { CheckedVars, Schema, VarsSchema } from './schema.ts';
import { mapParts, membersFor, membersOf, partOf, partsOf } from './schema-parts.ts';
import { adviceFor } from './value-advice.ts';
import { type Broken, brokenRule, withOtherParts } from './value-problem.ts';

/** Why a value doesn't match its schema, in parts of a sentence. */
export interface ValueProblem {
  /** The variable or parameter. */
  readonly name: string;
  /** True if the value is required but not set. */
  readonly missing: boolean;
  /** The name with the path to the wrong part of its value: `limits.max`. */
  readonly path: string;
  /** The same path without the name. */
  readonly keys?: readonly string[];
  /** For example `must be integer`. */
  readonly rule: string;
  /** The value, without secrets, and its description. */
  readonly why: string;
  /** What to write instead. Not for a missing value. */
  readonly next?: string;
}

/** Values with defaults and wrapped secrets. If there is a problem, the unchanged input. */
export interface CheckedValues {
  readonly values: CheckedVars;
  /** At most one for each value. */
  readonly problems: readonly ValueProblem[];
}

export type Property = VarsSchema['properties'][string];

const ajv = quickAjv({ useDefaults: true, strict: false, validateFormats: false, verbose: true });
/** By their schema as JSON, because compiling takes time. */
const validators = new Map<string, ValidateFunction>();
/** From this length on, a list that several hosts or roles share is validated only once. */
export const LONG_LIST = 100;
/** The results for long lists, which must not be modified while this cache is in use. */
export type ValidLists = WeakMap<object, { readonly property: Property; readonly checked: unknown }>;

/** Checks values against their schema. An undefined value counts as not set. Names that are not in the schema are ignored. */
export function checkValues(
  schema: VarsSchema,
  given: Readonly<Record<string, unknown>>,
  validLists?: ValidLists,
): CheckedValues {
  const problems = missingValues(schema, given).map((name): ValueProblem => {
    const why = schema.properties[name]?.description ?? '';
    return { name, missing: true, path: name, rule: 'is required', why };
  });
  const values: Record<string, unknown> = {};
  for (const [name, property] of Object.entries(schema.properties)) {
    const written = given[name];
    const list = Array.isArray(written) && written.length >= LONG_LIST ? written : undefined;
    const known = list && validLists?.get(list);
    if (known?.property === property) {
      values[name] = copyOf(known.checked);
      continue;
    }
    const isSet = written !== undefined;
    const source = isSet ? written : property.default;
    if (isSet || typeof source === 'string' || typeof source === 'object') recordCredentials(name, source);
    const value = plain(source, property, name);
    if (value === undefined) continue;
    const error = isSet || needsDefaults(value, property) ? firstError(value, property) : undefined;
    // The default `{}` gets the defaults of its keys, but may lack required ones.
    if (!isSet && isEmptyWithDefaults(value, property)) firstError(value, property);
    if (error === undefined) values[name] = withNamedSecrets(value, property, name);
    else problems.push(problemOf(name, property, error, written));
    if (list && error === undefined) validLists?.set(list, { property, checked: copyOf(values[name]) });
  }
  return { values: problems.length > 0 ? given : values, problems };
}

/** A deep copy that shares only the secrets. */
function copyOf(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(copyOf);
  if (!isMap(value) || value instanceof Secret) return value;
  const copy: Record<string, unknown> = { ...value };
  for (const key of Object.keys(copy)) if (typeof copy[key] === 'object') copy[key] = copyOf(copy[key]);
  return copy;
}

/** The names of the required values that are not set and have no default. */
export function missingValues(
  { required = [], properties }: VarsSchema,
  given: Readonly<Record<string, unknown>>,
): readonly string[] {
  return required.filter((name) => given[name] === undefined && properties[name]?.default === undefined);
}

/** Whether parts of the value may have defaults of their own. */
function needsDefaults(value: unknown, schema: Schema): boolean {
  const hasParts = typeof value === 'object' && value !== null && Object.keys(value).length > 0;
  return hasParts && partsOf(schema).some(hasDefaults);
}

function isEmptyWithDefaults(value: unknown, schema: Schema): boolean {
  const keys = schema.type === 'object' ? Object.values(schema.properties ?? {}) : [];
  return keys.some((each) => 'default' in each) && isMap(value) && Object.keys(value).length === 0;
}

function hasDefaults(schema: Schema): boolean {
  return 'default' in schema || partsOf(schema).some(hasDefaults);
}

/** Validates a value, and adds the defaults of its parts to it. */
function firstError(value: unknown, schema: Schema): Broken | undefined {
  if (isPlainlyValid(value, schema)) return undefined;
  const rules = JSON.stringify({ ...schema, description: undefined, default: undefined });
  const validate = validators.get(rules) ?? ajv.compile({ ...schema, default: undefined });
  validators.set(rules, validate);
  const errors = validate(value) ? [] : (validate.errors ?? []);
  if (errors[0] !== undefined) return withOtherParts(brokenRule(errors[0], errors), errors);
  if (/"(?:any|one)Of"/.test(rules)) addUnionDefaults(value, schema);
  return undefined;
}

/** The validator adds no defaults within a union. Those of the first member that fits count. */
function addUnionDefaults(value: unknown, schema: Schema | undefined): void {
  if (schema === undefined || typeof value !== 'object') return;
  if (schema.type !== undefined) mapParts(value, (part, key) => addUnionDefaults(part, partOf(schema, key)));
  else {
    const member = membersFor(schema, value).find((each) => firstError(copyOf(value), each) === undefined);
    if (member !== undefined) firstError(value, member);
  }
}

/** @param given not the value that was checked: in that one, encrypted values are plain */
function problemOf(name: string, property: Property, broken: Broken, given: unknown): ValueProblem {
  const { error, rule, keys, next = adviceFor(error, given, 'default' in property) } = broken;
  // The value of a misspelt key may be a secret that the schema does not know as one.
  const shown = error.keyword === 'additionalProperties' ? '' : `it is ${shownValue(given, property)}`;
  const why = [shown, property.description].filter(Boolean).join('; ');
  const pathOf = (part: readonly string[]) => [name, ...part].join('.');
  const others = broken.others?.length ? `; also correct ${broken.others.map(pathOf).join(', ')}` : '';
  return { name, missing: false, path: pathOf(keys), keys, rule, why, next: next + others };
}

function shownValue(value: unknown, schema: Schema): string {
  // A variable without a value is no secret.
  if (value === null) return 'empty';
  const text = JSON.stringify(withSecrets(value, schema));
  return text === '"***"' ? '***' : text;
}

/**
 * A copy for the validator, with secrets revealed. An encrypted value is always text, so it is parsed as JSON if the schema
 * expects another type.
 */
function plain(value: unknown, schema: Schema | undefined, name: string): unknown {
  if (schema === undefined) return mapParts(value, (part) => plain(part, undefined, name));
  if (schema.type === 'string' && schema.coerce && isCoercible(value)) return String(value);
  if (typeof value !== 'object') return value;
  const members = membersFor(schema, value);
  if (!(value instanceof Secret))
    return mapParts(value, (part, key) =>
      plain(part, members.flatMap((each) => partOf(each, key) ?? [])[0], name),
    );
  const text = value.reveal();
  // In an encrypted file, numbers and booleans have their own types, so a string is meant as a string.
  const isString = isDecrypted(value) && membersOf(schema).some(({ type = 'string' }) => type === 'string');
  const typed = isString ? text : fromText(text, schema);
  recordStrings(
    withSecrets(typed, schema),
    isDecrypted(value) ? originOf(value) : { name, isCredential: true },
  );
  return typed;
}

/** A number is not if it may have lost digits, or would be written with an exponent. */
function isCoercible(value: unknown): boolean {
  return typeof value === 'boolean' || (typeof value === 'number' && /^-?[\d.]{1,15}$/.test(String(value)));
}

function recordStrings(value: unknown, origin: Origin): void {
  if (typeof value === 'string') recordPlainValue(value, origin);
  else mapParts(value, (part) => recordStrings(part, origin));
}

function withNamedSecrets(value: unknown, schema: Schema, name: string): unknown {
  const wrapped = withSecrets(value, schema);
  if (typeof wrapped !== 'object') return wrapped;
  for (const each of secretsIn(wrapped)) if (!isDecrypted(each)) namedSecret(each, name);
  return wrapped;
}

/** A copy in which every secret of the schema is wrapped, at any depth, even if the value is not a string. */
export function withSecrets(value: unknown, schema: Schema | VarsSchema): unknown {
  if (typeof value === 'object' && value instanceof Secret) return value;
  if (schema.type === 'string')
    return schema.format === 'secret' && value !== undefined ? secret(String(value)) : value;
  if (typeof schema.type !== 'string') {
    const fitting = membersFor(schema, value);
    // A value of the wrong type is shown in an error.
    const isWrong = fitting.length === 0 && value !== null;
    return (isWrong ? partsOf(schema) : fitting).reduce<unknown>(withSecrets, value);
  }
  return mapParts(value, (part, key) => {
    const inner = partOf(schema, key);
    return inner === undefined ? part : withSecrets(part, inner);
  });
}
