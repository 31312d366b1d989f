import assert from 'node:assert/strict';
import { Ajv } from 'ajv';
import { valueSchema } from '../lib/cli/schema/value-schema.ts';
import { inventorySchema } from '../lib/inventory/yaml/schema.ts';
import type { VarsSchema } from '../lib/validation/schema/schema.ts';
import { shippedModules } from '../roles/program/shipped.ts';

/** A role has variables, and an operation parameters. */
interface Exported {
  readonly definition?: { readonly vars?: VarsSchema };
  readonly params?: VarsSchema;
}

/** Runs don't check schemas, which saves time, so this spec does. */
describe('the schemas @ci', () => {
  const ajv = new Ajv({
    strict: true,
    allowUnionTypes: true,
    formats: { secret: true },
    keywords: ['formerly', 'replaces', 'coerce'],
  });

  it('of the inventory are valid', () => {
    assert.ok(ajv.compile(inventorySchema)({ all: { hosts: { web1: null } } }));
  });

  it('for editors accept the numbers and booleans that a run converts to strings', () => {
    const validate = ajv.compile(valueSchema({ type: 'string', coerce: true }));
    assert.deepEqual(
      ['a', 30, true, []].map((value) => validate(value)),
      [true, true, true, false],
    );
  });

  for (const [name, module] of Object.entries(shippedModules))
    it(`of ${name} are valid, and allow their defaults`, () => {
      const schemas = Object.values(module).flatMap(
        ({ definition, params }: Exported) => params ?? definition?.vars ?? [],
      );
      assert.ok(schemas.length > 0);
      for (const schema of new Set(schemas)) {
        const validate = ajv.compile({ ...schema, required: [] });
        const defaults = Object.entries(schema.properties).flatMap(([key, each]) =>
          'default' in each ? [[key, each.default]] : [],
        );
        assert.ok(validate(Object.fromEntries(defaults)), ajv.errorsText(validate.errors));
      }
    });
});
