import assert from 'node:assert/strict';
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { Ajv } from 'ajv';
import { parse } from 'yaml';
import { schemaOfInventory, schemaOfVars } from '../../lib/cli/schema/inventory-schema.ts';
import { usedBy } from '../../lib/cli/schema/project-schema.ts';
import type { JsonSchema } from '../../lib/cli/schema/value-schema.ts';
import { setUpLoader } from '../../lib/load/loader.ts';
import { packageRoot } from '../../lib/util/package.ts';
import { shipped } from '../../roles/program/main.ts';
import { Workplace } from './command.ts';

const PLAYBOOK = `import { definePlaybook, defineRole } from 'ts-play';
const site = defineRole({
  name: 'site', description: 'a site', prefix: 'site_', otherPrefixes: ['site_db_'],
  vars: {
    type: 'object',
    additionalProperties: false,
    properties: {
      site_port: { type: 'integer', minimum: 1, default: 80, description: 'The port.', formerly: ['site_listen'] },
      site_mode: { type: 'string', enum: ['on', 'off'], default: 'on', description: 'The mode.' },
      site_names: { type: 'array', items: { type: 'string', minLength: 2 }, default: [], description: 'The names.' },
    },
  },
  steps: [() => () => []],
});
export default definePlaybook({ plays: [{ name: 'sites', hosts: 'web:!old', roles: [site()] }] });
`;

/** The paths of all errors in a document. */
function errorsIn(schema: JsonSchema, yaml: string): readonly string[] {
  const validate = new Ajv({ allErrors: true, strict: false }).compile(schema);
  validate(parse(yaml));
  return [...new Set((validate.errors ?? []).map(({ instancePath }) => instancePath))];
}

describe('ts-play schema @full', () => {
  const place = new Workplace({ inProcess: true });
  let inventory: JsonSchema;
  let vars: JsonSchema;
  before(async () => {
    setUpLoader(shipped);
    place.write({ 'site.ts': PLAYBOOK, 'helper.ts': 'export const a = 1;\n' });
    const used = await usedBy([place.path('site.ts')]);
    inventory = schemaOfInventory(used);
    vars = schemaOfVars(used);
  });
  after(() => place.dispose());

  it('accepts variables of the right type, templates, encrypted and former ones, and those of others', () => {
    const good = `
site_port: 8080
site_mode: "{{ mode }}"
site_names: [ab, "{{ name }}"]
site_listen: 80
site_db_port: 1
mine: 3
ansible_port: 22`;
    assert.deepEqual(errorsIn(vars, good), []);
    assert.deepEqual(errorsIn(vars, 'site_port: "{{ base + 1 }}"\nsite_names: "{{ all }}"'), []);
  });

  it('refuses wrong values, and unknown variables with the prefix of a role', () => {
    for (const wrong of [
      'site_port: many',
      'site_port: 0',
      'site_mode: maybe',
      'site_names: [a]',
      'site_prot: 1',
    ])
      assert.equal(errorsIn(vars, wrong).length, 1, wrong);
    assert.equal(errorsIn(vars, 'ansible_port: 70000').length, 1);
  });

  it('applies to groups and hosts at any depth of an inventory', () => {
    const wrong = `
web: { vars: { site_port: x }, children: { eu: { hosts: { one: { site_mode: x } } } } }
all: { host: {} }`;
    assert.deepEqual([...errorsIn(inventory, wrong)].sort(), [
      '/all',
      '/web/children/eu/hosts/one/site_mode',
      '/web/vars/site_port',
    ]);
  });

  it('suggests the groups that plays name', () => {
    assert.deepEqual(Object.keys(inventory['properties'] as object), ['all', 'web', 'old']);
  });

  it('accepts the inventory of the demo, and knows the roles of a playbook with parameters', async () => {
    const used = await usedBy([join(packageRoot, 'playbooks/site.ts')]);
    const text = readFileSync(join(packageRoot, 'inventory/lab.yml'), 'utf8');
    assert.deepEqual(errorsIn(schemaOfInventory(used), text), []);
    const wrong = text.replace('rabbit_cluster_name: lab', 'ha_policy_mode: al');
    assert.deepEqual(errorsIn(schemaOfInventory(used), wrong), ['/all/children/brokers/vars/ha_policy_mode']);
  });

  it('does not read the files of a playbook that was loaded before', async () => {
    place.write({ 'gone.mts': PLAYBOOK });
    await usedBy([place.path('gone.mts')]);
    rmSync(place.path('gone.mts'));
    const { roles } = await usedBy([join(packageRoot, 'playbooks/site.ts')]);
    assert.ok(!roles.some(({ name }) => name === 'site'));
  });

  it('knows the roles that a playbook imports if its plays depend on a parameter', async () => {
    place.write({
      'role.mts': PLAYBOOK.replace('const site', 'export const site').replace(/export default.*/s, ''),
      'grow.mts': `import { defineParametricPlaybook } from 'ts-play';
import { site } from './role.mts';
const params = { type: 'object', additionalProperties: false, required: ['node'], properties: { node: { type: 'string', description: 'A host.' } } } as const;
export default defineParametricPlaybook({ name: 'grow', params, make: ({ params: { node } }) => ({ plays: [{ name: 'p', hosts: node, roles: [site()] }] }) });
`,
    });
    const used = await usedBy([place.path('grow.mts')]);
    assert.ok(used.roles.some(({ name }) => name === 'site'));
  });

  it('prints the schema on stdout, and the comment for the file on stderr', async () => {
    const { code, stdout, stderr } = await place.run('schema', '--vars');
    assert.equal(code, 0, stderr);
    assert.deepEqual(JSON.parse(stdout), vars);
    assert.match(stderr, /# yaml-language-server: \$schema=\.\.\/vars\.schema\.json/);
  });
});
