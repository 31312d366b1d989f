import type { Schema } from '../../validation/schema/schema.ts';
import { membersOf, partOf } from '../../validation/schema/schema-parts.ts';

/** A part of a JSON Schema (draft 7), with the additions of editors. */
export interface JsonSchema {
  readonly [keyword: string]: unknown;
}

/** A template or an encrypted value can stand for a value of any type. */
const LATER = '\\{\\{|\\{%|^\\$ANSIBLE_VAULT;';

/**
 * The schema of a variable as it is written in an inventory: of the right type, or a template. The parts of lists and maps are
 * checked, too.
 */
export function valueSchema(schema: Schema): JsonSchema {
  if (typeof schema.type !== 'string') {
    const members = membersOf(schema);
    if (members[0] === schema) return schema;
    const { type: _, oneOf: __, ...rest } = schema as Schema & { readonly oneOf?: unknown };
    return { ...rest, anyOf: members.map(valueSchema) };
  }
  switch (schema.type) {
    case 'string':
      return stringSchema(schema);
    case 'array':
      return orTemplate(schema, 'a list', { items: valueSchema(partOf(schema, '0') ?? {}) });
    case 'object':
      return orTemplate(schema, 'a map', partsOf(schema));
    case 'null':
      return orTemplate(schema, 'empty');
    case 'boolean':
      return orTemplate(schema, 'true or false');
    default:
      return orTemplate(schema, schema.type === 'integer' ? 'a whole number' : 'a number');
  }
}

/** With several types, `pattern` applies only to strings. Editors show the message instead of the pattern. */
function orTemplate(schema: Schema, expected: string, parts: JsonSchema = {}): JsonSchema {
  const { formerly: _, ...rest } = schema as Schema & { readonly formerly?: unknown };
  return {
    ...rest,
    ...parts,
    type: [schema.type, 'string'],
    pattern: LATER,
    patternErrorMessage: `It must be ${expected}, or a template.`,
  };
}

function partsOf(schema: Extract<Schema, { readonly type: 'object' }>): JsonSchema {
  const { properties, additionalProperties: rest } = schema;
  const parts = Object.entries(properties ?? {}).map(([name, part]) => [name, valueSchema(part)] as const);
  return {
    ...(properties && { properties: Object.fromEntries(parts) }),
    ...(typeof rest === 'object' && { additionalProperties: valueSchema(rest) }),
  };
}

/** Limits don't apply to a template. */
function stringSchema(schema: Extract<Schema, { readonly type: 'string' }>): JsonSchema {
  const {
    formerly: _,
    format: __,
    coerce,
    enum: choices,
    pattern,
    minLength,
    maxLength,
    ...rest
  } = schema as typeof schema & {
    readonly formerly?: unknown;
  };
  const limits = Object.entries({ enum: choices, pattern, minLength, maxLength }).filter(
    ([, value]) => value !== undefined,
  );
  const typed = coerce ? { ...rest, type: ['string', 'number', 'boolean'] } : rest;
  if (limits.length === 0) return typed;
  return { ...typed, anyOf: [Object.fromEntries(limits), { pattern: LATER }] };
}
