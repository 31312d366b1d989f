import { isMap } from '../../util/is-map.ts';
import { Secret } from '../../util/secrets/secret.ts';
import type { Schema, VarsSchema } from './schema.ts';

/** The members of a union, or else the schema itself. None of them is a union. */
export function membersOf(schema: Schema): readonly Schema[] {
  const { type } = schema;
  if (typeof type === 'object') return type.map((each) => ({ ...schema, type: each }) as Schema);
  return type === undefined ? ((schema.anyOf ?? schema.oneOf)?.flatMap(membersOf) ?? [schema]) : [schema];
}

/** The type of a value, as a schema names it. */
export function jsonType(value: unknown): string {
  if (value instanceof Secret) return 'string';
  if (value === null) return 'null';
  return Array.isArray(value) ? 'array' : typeof value;
}

/** The members that have the type of the value. A schema that is no union is its own, whatever the value is. */
export function membersFor(schema: Schema, value: unknown): readonly Schema[] {
  if (typeof schema.type === 'string') return [schema];
  const wanted = jsonType(value);
  return membersOf(schema).filter(({ type }) => (type === 'integer' ? 'number' : type) === wanted);
}

/** The schema of an item of a list, or of one property of an object. */
export function partOf(schema: Schema | VarsSchema, key: string): Schema | undefined {
  if (schema.type === 'array') return Array.isArray(schema.items) ? undefined : schema.items;
  if (schema.type !== 'object') return undefined;
  const { properties = {}, additionalProperties: rest } = schema;
  if (Object.hasOwn(properties, key)) return properties[key];
  return typeof rest === 'object' ? rest : undefined;
}

/** The schemas of a union's members, a list's items or an object's properties. */
export function partsOf(schema: Schema): readonly Schema[] {
  if (schema.type === 'array') return schema.items === undefined ? [] : [schema.items];
  if (schema.type !== 'object') return membersOf(schema).filter((each) => each !== schema);
  const { properties = {}, additionalProperties: rest } = schema;
  return [...Object.values(properties), ...(typeof rest === 'object' ? [rest] : [])];
}

/** A copy of a list or a map with each part converted. Any other value stays. */
export function mapParts(value: unknown, convert: (part: unknown, key: string) => unknown): unknown {
  if (Array.isArray(value)) return value.map((item, index) => convert(item, String(index)));
  if (!isMap(value) || value instanceof Secret) return value;
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, convert(item, key)]));
}
