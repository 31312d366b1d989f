import type { Schema, VarsSchema } from '../../../lib/index.ts';
import { partOf } from '../../../lib/validation/schema/schema-parts.ts';

type Property = VarsSchema['properties'][string];

/** Texts in pairs. A schema gets the first pair that it accepts. */
const TEXTS = [
  ['one', 'two'],
  ['7s', '9s'],
  ['/one', '/two'],
  ['192.0.2.201', '192.0.2.202'],
  ['9.1', '9.2'],
  ['ONE=1', 'TWO=2'],
  ['1'.repeat(64), '2'.repeat(64)],
];

/** Values that may be valid for a variable: its examples, or else some that follow from its schema. The default is left out. */
export function candidates(property: Property): readonly unknown[] {
  const all = property.examples ?? derived(property);
  const standard = JSON.stringify('default' in property ? property.default : undefined);
  const texts = new Set(all.map((value) => JSON.stringify(value)));
  return [...texts].filter((text) => text !== standard).map((text) => JSON.parse(text));
}

function derived(schema: Schema): readonly unknown[] {
  if (schema.type === 'string' && schema.enum) return schema.enum;
  // An item first has all its properties, then loses the optional ones, and then is replaced by another.
  return [sample(schema, 0, true), sample(schema, 0, false), sample(schema, 1, true)].filter(
    (value) => value !== undefined,
  );
}

/** @param at 0 or 1, for two different values @param isFull whether objects have their optional properties */
function sample(schema: Schema, at: number, isFull: boolean): unknown {
  switch (schema.type) {
    case 'boolean':
      return at === 0;
    case 'integer':
    case 'number': {
      const { minimum = 0, maximum = Number.POSITIVE_INFINITY } = schema;
      const start = schema.default ?? (maximum === 65535 ? 7000 : Math.max(minimum, 1) - 1);
      return start + 2 <= maximum ? start + 1 + at : start - 1 - at;
    }
    case 'string': {
      const { pattern = '', minLength = 0, maxLength = 64 } = schema;
      const fits = (text = '') =>
        text.length >= minLength && text.length <= maxLength && new RegExp(pattern).test(text);
      return schema.enum?.at(-1 - at) ?? TEXTS.find(([first]) => fits(first))?.[at];
    }
    case 'array': {
      const item = sample(schema.items ?? {}, at, isFull);
      return item === undefined ? undefined : [item];
    }
    case 'object': {
      if (schema.properties === undefined)
        return { [`key-${at}`]: sample(partOf(schema, '') ?? {}, at, isFull) };
      const parts = Object.entries(schema.properties).filter(
        ([name]) => isFull || schema.required?.includes(name),
      );
      return Object.fromEntries(parts.map(([name, part]) => [name, sample(part, at, isFull)]));
    }
    default:
      return `any ${at}`;
  }
}
