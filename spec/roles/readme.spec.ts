import assert from 'node:assert/strict';
import { nameOfStep, type Operation, type Role, type VarsSchema } from '../../lib/index.ts';
import { shippedModules } from '../../roles/program/shipped.ts';
import { MAIN_ROLES, manual } from '../support/manual.ts';
import { varsTable } from '../support/vars-table.ts';

describe('the reference of the shipped roles and operations', () => {
  const page = manual('reference/variables.md');

  for (const [specifier, exported] of Object.entries(shippedModules)) {
    it(`lists the variables and parameters of ${specifier}`, () => {
      const rows = rowsOf(exported);
      assert.ok(Object.values(exported).some((value) => isRole(value) || isOperation(value)));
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

/** One row for each operation of a module, or the rows of its roles, which share their variables. */
function rowsOf(exported: object): readonly string[] {
  const operations = Object.entries(exported).flatMap(([name, value]) => {
    if (!isOperation(value)) return [];
    const names = Object.keys(value.params.properties).map((key) => `\`${key}\``);
    return `| \`${name}\` | ${names.join(', ')} |`;
  });
  const role = Object.values(exported).find(isRole);
  return operations.length > 0 || !role ? operations : varsTable(role.definition.vars).split('\n').slice(2);
}

function isOperation(value: unknown): value is Operation<VarsSchema> {
  return typeof value === 'function' && 'params' in value;
}

function isRole(value: unknown): value is Role<VarsSchema> {
  return typeof value === 'function' && 'definition' in value && !('params' in value);
}
