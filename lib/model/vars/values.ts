import type { ErrorObject, ValidateFunction } from 'ajv';
import { quickAjv } from '../../util/ajv.ts';
import { Secret, secret } from '../../util/secrets/secret.ts';
import type { CheckedVars } from '../host-view.ts';
import type { Schema, VarsSchema } from './schema.ts';
import { adviceFor } from './value-advice.ts';

/** Why a value doesn't match its schema, in parts of a sentence. */
export interface ValueProblem {
  /** The variable or parameter. */
  readonly name: string;
  /** True if the value is required but not set. */
  readonly missing: boolean;
  /** The name with the path to the wrong part of its value: `limits.max`. */
  readonly path: string;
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

type Property = VarsSchema['properties'][string];

const ajv = quickAjv({ useDefaults: true, strict: false });
ajv.addFormat('secret', true);
/** By the rules that they check, as JSON. Compiling takes time, and many variables have the same rules. */
const validators = new Map<string, ValidateFunction>();

/** Checks values against their schema. An undefined value counts as not set. Names that are not in the schema are ignored. */
export function checkValues(schema: VarsSchema, given: Readonly<Record<string, unknown>>): CheckedValues {
  const problems = missingValues(schema, given).map((name): ValueProblem => {
    const why = schema.properties[name]?.description ?? '';
    return { name, missing: true, path: name, rule: 'is required', why };
  });
  const values: Record<string, unknown> = {};
  for (const [name, property] of Object.entries(schema.properties)) {
    const isSet = given[name] !== undefined;
    const value = plain(isSet ? given[name] : defaultOf(property), property);
    if (value === undefined) continue;
    const error = isSet || needsDefaults(value, property) ? firstError(value, property) : undefined;
    if (error === undefined) values[name] = withSecrets(value, property);
    else problems.push(problemOf(name, property, error, given[name]));
  }
  return { values: problems.length > 0 ? given : values, problems };
}

/** The names of the required values that are not set and have no default. */
export function missingValues(
  { required = [], properties }: VarsSchema,
  given: Readonly<Record<string, unknown>>,
): readonly string[] {
  return required.filter((name) => given[name] === undefined && defaultOf(properties[name]) === undefined);
}

function defaultOf(schema: Schema | undefined): unknown {
  return schema !== undefined && 'default' in schema ? schema.default : undefined;
}

/** Whether parts of the value may have defaults of their own. */
function needsDefaults(value: unknown, schema: Schema): boolean {
  const hasParts = typeof value === 'object' && value !== null && Object.keys(value).length > 0;
  return hasParts && partsOf(schema).some(hasDefaults);
}

function hasDefaults(schema: Schema): boolean {
  return 'default' in schema || partsOf(schema).some(hasDefaults);
}

/** The schemas of an array's items or an object's properties. */
function partsOf(schema: Schema): readonly Schema[] {
  if (schema.type === 'array') return [schema.items];
  if (schema.type !== 'object') return [];
  return 'properties' in schema ? Object.values(schema.properties) : [schema.additionalProperties];
}

/** Validates a value, and adds the defaults of its parts to it. */
function firstError(value: unknown, property: Property): ErrorObject | undefined {
  const rules = JSON.stringify({
    ...property,
    description: undefined,
    formerly: undefined,
    default: undefined,
  });
  const validate = validators.get(rules) ?? ajv.compile({ ...property, default: undefined });
  validators.set(rules, validate);
  return validate(value) ? undefined : validate.errors?.[0];
}

/** @param given not the value that was checked: in that one, encrypted values are plain */
function problemOf(name: string, property: Property, error: ErrorObject, given: unknown): ValueProblem {
  const allowed =
    error.keyword === 'enum' ? `: ${(error.params['allowedValues'] as unknown[]).join(', ')}` : '';
  return {
    name,
    missing: false,
    path: name + error.instancePath.replaceAll('/', '.'),
    rule: `${error.message}${allowed}`,
    why: `it is ${shownValue(given, property)}; ${property.description}`,
    next: adviceFor(error, given, 'default' in property),
  };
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
function plain(value: unknown, schema: Schema | undefined): unknown {
  if (value instanceof Secret) return schema?.type === 'string' ? value.reveal() : parsed(value.reveal());
  if (Array.isArray(value)) {
    const items = schema?.type === 'array' ? schema.items : undefined;
    return value.map((item) => plain(item, items));
  }
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(
    Object.entries(value).map(([key, item]) => [key, plain(item, schema && partOf(schema, key))]),
  );
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}

/** The schema of one property of an object. */
export function partOf(schema: Schema | VarsSchema, key: string): Schema | undefined {
  if (schema.type !== 'object') return undefined;
  return 'properties' in schema ? schema.properties[key] : schema.additionalProperties;
}

/** A copy in which every secret of the schema is wrapped, at any depth, even if the value is not a string. */
export function withSecrets(value: unknown, schema: Schema | VarsSchema): unknown {
  if (value instanceof Secret) return value;
  if (schema.type === 'string') {
    return schema.format === 'secret' && value !== undefined ? secret(String(value)) : value;
  }
  if (schema.type === 'array' && Array.isArray(value))
    return value.map((item) => withSecrets(item, schema.items));
  if (schema.type === 'object' && typeof value === 'object' && value !== null) {
    return Object.fromEntries(
      Object.entries(value).map(([key, item]) => {
        const inner = partOf(schema, key);
        return [key, inner === undefined ? item : withSecrets(item, inner)];
      }),
    );
  }
  return value;
}
