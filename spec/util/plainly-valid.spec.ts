import assert from 'node:assert/strict';
import { inventorySchema } from '../../lib/inventory/yaml/schema.ts';
import { quickAjv } from '../../lib/util/ajv.ts';
import { isPlainlyValid } from '../../lib/util/plainly-valid.ts';

const RULES: readonly object[] = [
  ...['string', 'integer', 'number', 'boolean', 'array', ['object', 'null']].map((type) => ({ type })),
  ...[
    { enum: ['a', 1] },
    { pattern: '^.$' },
    { minLength: 2 },
    { maxLength: 1 },
    { minimum: 1 },
    { maximum: 1 },
  ],
  ...[{ minItems: 2 }, { maxItems: 1 }, { uniqueItems: true }, { items: { type: 'string' } }, { const: 1 }],
  ...[{ properties: { a: { type: 'string' } } }, { properties: { b: { default: 1 } } }, { required: ['b'] }],
  ...[{ additionalProperties: false }, { additionalProperties: { type: 'integer' } }],
];
const SCALARS = [null, true, 0, 1, 1.5, 2, '', 'a', 'a b', '😀'];
const VALUES = [[], {}, ...SCALARS.flatMap((each) => [each, [each], [each, each], { a: each }])];
const ajv = quickAjv({ useDefaults: true, strict: false });

describe('isPlainlyValid', () => {
  it('accepts only values that Ajv accepts unchanged, for each pair of rules', () => {
    for (const schema of RULES.flatMap((one, at) => RULES.slice(at).map((other) => ({ ...one, ...other })))) {
      const validate = ajv.compile(schema);
      for (const value of VALUES.filter((each) => isPlainlyValid(each, schema))) {
        const copy = structuredClone(value);
        assert.deepEqual([validate(copy), copy], [true, value], JSON.stringify([schema, value]));
      }
    }
  });

  it('agrees with Ajv about the structure of inventories', () => {
    const validate = ajv.compile(inventorySchema);
    const groups = ['hosts', 'vars', 'children', 'host'].flatMap((key) =>
      VALUES.map((each) => ({ [key]: each })),
    );
    for (const group of [...VALUES, ...groups])
      for (const data of [group, { all: group }, { all: { children: { web: group } } }])
        assert.equal(isPlainlyValid(data, inventorySchema), validate(data), JSON.stringify(data));
  });
});
