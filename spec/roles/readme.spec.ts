import assert from 'node:assert/strict';
import { nameOfStep, type Operation, type Role, type VarsSchema } from '../../lib/index.ts';
import { shippedModules } from '../../roles/program/shipped.ts';
import { MAIN_ROLES, manual } from '../support/manual.ts';
import { varsTable } from '../support/vars-table.ts';

describe('the reference of the shipped roles and operations', () => {
  const page = manual('reference/variables.md');

  for (const [specifier, exported] of Object.entries(shippedModules)) {
    it(`lists the variables and parameters of ${specifier}`, () => {
      const tables = tablesOf(exported);
      assert.ok(tables.length > 0);
      const rows = tables.flatMap((table) => table.split('\n').slice(2));
      assert.deepEqual(
        rows.filter((row) => !page.includes(row)),
        [],
      );
    });
  }
});

describe('the README of a main role', () => {
  for (const name of MAIN_ROLES)
    it(`names only steps that ${name} has`, () => {
      const roles = Object.values(shippedModules[`ts-play/roles/${name}`] ?? {}).filter(isRole);
      const steps = roles.flatMap(({ definition }) => definition.steps.map(nameOfStep));
      const rows = [...manual(`../roles/${name}/README.md`).matchAll(/^\| `.* \| (.*) \| \[/gm)];
      assert.ok(rows.length > 0);
      for (const [, step] of rows) assert.ok(steps.includes(step), step);
    });
});

describe('the table of variables', () => {
  const table = varsTable({
    type: 'object',
    additionalProperties: false,
    required: ['x_password'],
    properties: {
      x_password: { type: 'string', format: 'secret', description: 'A secret.' },
      x_mode: { type: 'string', enum: ['a', 'b'], default: 'a', description: 'This | that.' },
      x_names: { type: 'array', items: { type: 'string' }, default: [], description: 'Names.' },
      x_count: { type: 'integer', description: 'How many.' },
    },
  });

  it('has types, defaults and required variables', () => {
    assert.equal(
      table,
      `| variable | type | default | meaning |
| --- | --- | --- | --- |
| \`x_password\` | secret | required | A secret. |
| \`x_mode\` | \`a\`, \`b\` | \`a\` | This \\| that. |
| \`x_names\` | array of string | \`[]\` | Names. |
| \`x_count\` | integer | | How many. |`,
    );
  });
});

/** One table for each operation of a module, or one for all its roles, which share their variables. */
function tablesOf(exported: object): readonly string[] {
  const values: readonly unknown[] = Object.values(exported);
  const operations = values.filter(isOperation).map(({ params }) => varsTable(params));
  const roles = values.filter(isRole).map(({ definition }) => varsTable(definition.vars));
  return operations.length > 0 ? operations : roles.slice(0, 1);
}

function isOperation(value: unknown): value is Operation<VarsSchema> {
  return typeof value === 'function' && 'params' in value;
}

function isRole(value: unknown): value is Role<VarsSchema> {
  return typeof value === 'function' && 'definition' in value && !('params' in value);
}
