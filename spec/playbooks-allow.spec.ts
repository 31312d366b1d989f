import assert from 'node:assert/strict';
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { loadInventory } from '../lib/inventory/load.ts';
import { parseExtraVars } from '../lib/inventory/vars/extra-vars.ts';
import { loadPlaybook } from '../lib/load/load-playbook.ts';
import { defaultCacheDir } from '../lib/run/options.ts';
import { makePlaybook } from '../lib/run/prepare/make.ts';
import { removedVarsOf } from '../lib/variables/removed-vars.ts';
import { REMOVED_VARIABLES } from '../roles/domain/removed-variables.ts';
import { PARTIAL_CLUSTER } from '../roles/domain/self-contained-steps.ts';
import { shipped } from '../roles/program/main.ts';

const INVENTORY = Object.entries({ brokers: 'abc', proxies: 'ab', green: 'efg', spares: 'd' })
  .map(([group, hosts]) => `[${group}]\n${[...hosts].join('\n')}\n`)
  .join('');
/** The required parameters of the playbooks. */
const PARAMS: Readonly<Record<string, readonly string[]>> = {
  backup: ['to=backup.json'],
  restore: ['from=backup.json'],
  prove: ['really=yes'],
  drain: ['node=a'],
  undrain: ['node=a'],
  'forget-node': ['node=c'],
  'scale-in': ['node=a'],
  'scale-out': ['node=d'],
};

describe('the shipped playbooks @ci', () => {
  let folder = '';
  before(() => {
    folder = mkdtempSync(join(tmpdir(), 'ts-play-playbooks-'));
    writeFileSync(join(folder, 'hosts'), INVENTORY);
  });
  after(() => rmSync(folder, { recursive: true, force: true }));

  for (const name of readdirSync('playbooks').flatMap((file) => /^(.*)\.ts$/.exec(file)?.[1] ?? []))
    it(`${name} declares for each role and gate that hosts may be down and groups absent, and refuses removed variables`, async () => {
      const { playbook: written } = await loadPlaybook(
        resolve(`playbooks/${name}.ts`),
        defaultCacheDir(),
        shipped,
      );
      const extraVars = await parseExtraVars(PARAMS[name] ?? [], '/');
      const inventory = await loadInventory(join(folder, 'hosts'));
      const { playbook } = await makePlaybook(written, { inventory, extraVars });
      const parts = playbook.plays
        .flatMap(({ roles = [], gates = [] }) => [...roles, ...gates])
        .filter((part) => part.name !== 'inventory-patch');
      assert.ok(parts.length > 0);
      assert.deepEqual(
        Object.keys(REMOVED_VARIABLES).filter((each) => !removedVarsOf(playbook.plays).has(each)),
        [],
      );
      const undeclared = parts.filter(({ allow }) => !PARTIAL_CLUSTER.every((code) => allow?.includes(code)));
      assert.deepEqual(
        undeclared.map((part) => part.name),
        [],
      );
    });
});
