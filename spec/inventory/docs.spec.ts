import assert from 'node:assert/strict';
import { loadInventory } from '../../lib/inventory/load.ts';
import { manual } from '../support/manual.ts';
import { Tree } from './tree.ts';

/** The examples in docs/guide/inventory.md are the files of one inventory. */
describe('the examples of inventories in the documentation', () => {
  const text = manual('guide/inventory.md', 'Formats', 'group_vars and host_vars', 'Dynamic inventory');
  const examples = [...text.matchAll(/^```(?:yaml|ini|sh)\n([\s\S]*?)^```/gm)].map(([, code = '']) => code);
  let tree: Tree;
  before(() => {
    tree = new Tree();
    for (const code of examples) tree.write(/^# (inventory\/\S+)$/m.exec(code)?.[1] ?? 'unnamed', code);
  });
  after(() => tree.dispose());

  it('are read, and override each other as described', async () => {
    assert.equal(examples.length, 5);
    const { hosts, warnings } = await loadInventory(tree.path('inventory'));
    assert.deepEqual(Object.fromEntries([...hosts].map(([name, { vars }]) => [name, { ...vars }])), {
      web1: { domain: 'example.net', owner: 'web team', weight: 5 },
      web2: { domain: 'example.net', owner: 'web team', weight: 5 },
      web3: {
        domain: 'example.net',
        owner: 'web team',
        weight: 1,
        ansible_host: '192.0.2.3',
        motd: 'two words',
      },
      db1: { domain: 'example.net' },
      redis1: { weight: 2 },
    });
    assert.deepEqual(warnings, []);
  });
});
