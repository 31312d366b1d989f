import assert from 'node:assert/strict';
import type { VarsSchema } from '../../../lib/validation/schema/schema.ts';
import { checkValues } from '../../../lib/validation/schema/values.ts';

describe('checking values', () => {
  const schema = {
    type: 'object',
    additionalProperties: false,
    required: ['low'],
    properties: {
      low: { type: 'integer', maximum: 5, default: 1, description: 'low' },
      high: { type: 'integer', maximum: 9, description: 'high' },
      other: { type: 'integer', maximum: 5, default: 2, description: 'other' },
      ports: {
        type: 'array',
        default: [{}],
        description: 'ports',
        items: {
          type: 'object',
          additionalProperties: false,
          properties: { port: { type: 'integer', default: 80 } },
        },
      },
    },
  } as const satisfies VarsSchema;

  it('fills in defaults, also within a default, and leaves the schema unchanged', () => {
    assert.deepEqual(checkValues(schema, {}), {
      values: { low: 1, other: 2, ports: [{ port: 80 }] },
      problems: [],
    });
    assert.deepEqual(schema.properties.ports.default, [{}]);
  });

  it('fills in the default {}, even if it lacks a required key', () => {
    const tls = {
      type: 'object',
      default: {},
      properties: { on: { type: 'boolean', default: true } },
    } as const;
    const pool = {
      type: 'object',
      default: {},
      required: ['url'],
      properties: { tls, url: { type: 'string' } },
    } as const;
    assert.deepEqual(checkValues({ type: 'object', properties: { pool } }, {}), {
      values: { pool: { tls: { on: true } } },
      problems: [],
    });
    assert.deepEqual([pool.default, tls.default], [{}, {}]);
  });

  it('uses the rules and the description of each variable', () => {
    const {
      problems: [problem],
    } = checkValues(schema, { low: 3, high: 7, other: 7 });
    assert.deepEqual(
      [problem?.path, problem?.rule, problem?.why],
      ['other', 'must be <= 5', 'it is 7; other'],
    );
  });

  it('names the wrong part of a value', () => {
    const {
      problems: [problem],
    } = checkValues(schema, { ports: [{}, { port: '8' }] });
    assert.deepEqual([problem?.path, problem?.next], ['ports.1.port', 'write the number without quotes']);
  });
});

describe('a long list that several hosts share', () => {
  const schemaWith = (port: number): VarsSchema => ({
    type: 'object',
    properties: {
      list: {
        type: 'array',
        items: { type: 'object', properties: { port: { type: 'integer', default: port } } },
      },
    },
  });

  it('gives each host its own copy, with the defaults of its schema', () => {
    const [schema, cache] = [schemaWith(1), new WeakMap<object, never>()];
    const list = Array.from({ length: 200 }, () => ({}));
    const firstItem = (of: VarsSchema): object => Object(checkValues(of, { list }, cache).values['list'])[0];
    for (let host = 0; host < 3; host += 1) {
      const item = firstItem(schema);
      assert.deepEqual(item, { port: 1 });
      Object.assign(item, { port: 9 });
    }
    assert.ok(cache.has(list));
    assert.deepEqual(firstItem(schemaWith(2)), { port: 2 });
  });
});
