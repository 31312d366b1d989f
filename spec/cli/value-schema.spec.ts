import assert from 'node:assert/strict';
import { Ajv } from 'ajv';
import { valueSchema } from '../../lib/cli/schema/value-schema.ts';
import type { Schema } from '../../lib/validation/schema/schema.ts';

describe("an editor's schema of a variable @ci", () => {
  const cases: readonly (readonly [schema: object, valid: unknown, invalid: unknown])[] = [
    [{ type: 'integer' }, 1, 1.5],
    [{ type: 'number' }, 1.5, 'x'],
    [{ type: 'boolean' }, true, 'x'],
    [{ type: 'null' }, null, 1],
    [{ type: 'string' }, 'a', 1],
    [{ type: 'string', coerce: true }, 1, []],
    [{ type: 'string', enum: ['a'] }, 'a', 'b'],
    [{ type: 'string', pattern: '^a' }, 'ab', 'b'],
    [{ type: 'string', minLength: 2, maxLength: 3 }, 'ab', 'abcd'],
    [{ type: 'array' }, [1, 'a'], {}],
    [{ type: 'array', items: { type: 'integer' } }, [1, '{{ n }}'], ['a']],
    [{ type: 'object', properties: { a: { type: 'integer' } } }, { a: '{{ n }}' }, { a: 'x' }],
    [{ type: 'object', additionalProperties: { type: 'boolean' } }, { a: true }, { a: 1 }],
    [{ anyOf: [{ type: 'integer' }, { type: 'boolean' }] }, true, 'x'],
  ];
  for (const [schema, valid, invalid] of cases)
    it(`accepts a value or a template, and nothing else, for ${JSON.stringify(schema)}`, () => {
      const validate = new Ajv({ strict: false }).compile(valueSchema(schema as Schema));
      assert.deepEqual(
        [valid, '{{ other }}', invalid].map((value) => validate(value)),
        [true, true, false],
      );
    });
});
