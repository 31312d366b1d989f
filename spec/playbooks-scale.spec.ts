import assert from 'node:assert/strict';
import { chmodSync } from 'node:fs';
import { join } from 'node:path';
import { loadInventory } from '../lib/inventory/load.ts';
import { parseExtraVars } from '../lib/inventory/vars/extra-vars.ts';
import { loadPlaybook } from '../lib/load/load-playbook.ts';
import { defaultCacheDir } from '../lib/run/options.ts';
import { makePlaybook } from '../lib/run/prepare/make.ts';
import { packageRoot } from '../lib/util/package.ts';
import { shipped } from '../roles/program/main.ts';
import { Tree } from './inventory/tree.ts';

describe('scaling with a generated inventory @ci', () => {
  let tree: Tree;
  beforeEach(() => {
    tree = new Tree();
  });
  afterEach(() => tree.dispose());

  async function made(name: string, node: string, groups: Readonly<Record<string, readonly string[]>>) {
    const script = tree.write(
      'hosts',
      `#!/bin/sh\necho '${JSON.stringify({ ...groups, _meta: { hostvars: {} } })}'\n`,
    );
    chmodSync(script, 0o755);
    const loaded = await loadPlaybook(join(packageRoot, 'playbooks', name), defaultCacheDir(), shipped);
    const { playbook, options } = await makePlaybook(loaded.playbook, {
      inventory: await loadInventory(script),
      extraVars: await parseExtraVars([`node=${node}`], '/'),
    });
    return { plays: playbook.plays, groups: Object.fromEntries(options.inventory.groups) };
  }

  it('adds a broker after the user has followed the advice once', async () => {
    await assert.rejects(made('scale-out.ts', 'd', { brokers: ['a'], spares: ['d'] }), {
      next: 'move d from the group spares to the group brokers yourself, then run the same command again',
    });
    const { groups } = await made('scale-out.ts', 'd', { brokers: ['a', 'd'] });
    assert.deepEqual(groups['brokers'], ['a', 'd']);
  });

  it('removes a host while the inventory still shows that it is a proxy, and advises until it is edited', async () => {
    const { plays, groups } = await made('scale-in.ts', 'a', { brokers: ['a', 'b'], proxies: ['a', 'b'] });
    assert.deepEqual([groups['brokers'], groups['proxies'], groups['spares']], [['b'], ['b'], ['a']]);
    assert.ok(plays.some(({ name }) => name === 'virtual address'));
    assert.equal(plays.at(-1)?.roles?.length, 1);
    const again = await made('scale-in.ts', 'a', { brokers: ['b'], proxies: ['b'], spares: ['a'] });
    assert.equal(again.plays.at(-1)?.roles, undefined);
  });
});
