import assert from 'node:assert/strict';
import { definePlaybook, defineRole, PlayError, parseInventory, prepare } from '../../lib/index.ts';
import { checkValues } from '../../lib/validation/schema/values.ts';

const vars = {
  type: 'object',
  properties: { settings: { type: 'object', additionalProperties: { type: 'string', coerce: true } } },
} as const;

describe('a variable with several parts', () => {
  it('takes numbers and booleans as strings if its schema has coerce', () => {
    assert.deepEqual(checkValues(vars, { settings: { a: 30, b: 0.6, c: false } }).values, {
      settings: { a: '30', b: '0.6', c: 'false' },
    });
  });

  it('is rejected once for all roles that share it, with all wrong parts', async () => {
    const roles = ['one', 'two'].map((name) => defineRole({ name, vars, steps: [() => () => []] })());
    const inventory = parseInventory(
      'all: {hosts: {h: {settings: {a: [], b: ok, c: 1.0e+30}}}}',
      'hosts.yml',
    );
    const error = await prepare(definePlaybook({ plays: [{ name: 'play', hosts: 'all', roles }] }), {
      inventory,
    }).catch((thrown: unknown) => thrown);
    assert.ok(error instanceof PlayError);
    assert.deepEqual(
      [error.what, error.next, error.others ?? []],
      ['variable settings.a of role one must be string', 'correct the value; also correct settings.c', []],
    );
  });
});
