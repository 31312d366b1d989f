import type { Value } from '../../inventory/inventory.ts';
import { orUndefined } from '../../util/or-undefined.ts';
import { parseBoolean } from '../arguments/convert.ts';
import type { Schema } from './schema.ts';
import { membersFor, membersOf } from './schema-parts.ts';

/**
 * A value that can only be written as text, such as one of `-e name=value` or an encrypted one. For other types than strings it is
 * parsed as JSON, so that `false` becomes a boolean. Where a string fits too, `3.10` stays as it is.
 */
export function fromText(text: string, schema: Schema): Value {
  if (schema.type === 'string') return text;
  const word = schema.type === 'boolean' ? parseBoolean(text) : undefined;
  if (word !== undefined) return word;
  const value = orUndefined((): Value => JSON.parse(text));
  if (value === undefined) return text;
  const types = membersOf(schema).map(({ type }) => type);
  const isAny = types.includes(undefined);
  if (!isAny && !types.includes('string')) return value;
  const isSame = typeof value === 'object' || JSON.stringify(value) === text;
  return isSame && (isAny || membersFor(schema, value).some(({ type }) => type !== 'string')) ? value : text;
}
