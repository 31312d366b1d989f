import assert from 'node:assert/strict';
import { checkValues } from '../../../lib/validation/schema/values.ts';

const name = { type: 'string' } as const;
const user = {
  type: 'object',
  additionalProperties: false,
  properties: { tags: name, name },
  required: ['name'],
} as const;
const schema = {
  type: 'object',
  properties: {
    users: { type: 'array', items: user },
    settings: { type: 'object', additionalProperties: name },
  },
} as const;

describe('the advice for a wrong value', () => {
  for (const [mistake, given, next] of [
    [
      'an unknown key in place of a required one',
      { users: [{ user: 'a' }] },
      'rename it to "name", which is missing, or remove it; the keys are: tags, name',
    ],
    ['an additional key', { users: [{ name: 'a', user: 'a' }] }, 'remove it; the keys are: tags, name'],
    ['a name in place of a map', { users: ['a'] }, 'write a map, such as { name: … }'],
    [
      'a nested setting',
      { settings: { memory: { relative: 0.6 } } },
      'write one value for each key, without nesting, such as memory.relative: …',
    ],
  ] as const)
    it(`says what to write for ${mistake}`, () =>
      assert.equal(checkValues(schema, given).problems[0]?.next, next));
});
