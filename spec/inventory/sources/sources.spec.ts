import assert from 'node:assert/strict';
import { loadInventory } from '../../../lib/inventory/load.ts';
import { Tree } from '../tree.ts';

describe('the sources of an inventory', () => {
  let tree: Tree;
  beforeEach(() => {
    tree = new Tree({
      'one.yml': 'web: { hosts: { a: { x: 1, y: 1 } }, vars: { v: 1, w: 1 } }\n',
      'two.ini': '[web]\na x=2\nb\n[web:vars]\nv=2\n[site:children]\nweb\n',
    });
  });
  afterEach(() => tree.dispose());

  const load = (...names: readonly string[]) => loadInventory(names.map((name) => tree.path(name)));

  it('are merged: later ones override earlier ones', async () => {
    const { hosts, groups, sources } = await load('one.yml', 'two.ini');
    assert.deepEqual(groups.get('web'), ['a', 'b']);
    assert.deepEqual({ ...hosts.get('a')?.vars }, { v: 2, w: 1, x: 2, y: 1 });
    assert.deepEqual(hosts.get('a')?.groups, ['all', 'site', 'web']);
    assert.deepEqual(sources, [tree.path('one.yml'), tree.path('two.ini')]);
    assert.deepEqual(hosts.get('a')?.definitions('x'), [
      { value: 1, place: { file: tree.path('one.yml'), line: 1, column: 22 }, from: 'host a' },
      { value: 2, place: { file: tree.path('two.ini'), line: 2, column: 3 }, from: 'host a' },
    ]);
    assert.equal((await load('two.ini', 'one.yml')).hosts.get('a')?.vars['v'], 1);
  });

  it('can use groups that an earlier source declares', async () => {
    tree.write('vars', '[web:vars]\nv=3\n[more:children]\nweb\n');
    assert.equal((await load('one.yml', 'vars')).hosts.get('a')?.vars['v'], 3);
    await assert.rejects(load('vars', 'one.yml'), /there is no group "web"/);
  });

  it('can include lists of hosts, which change no host that is known', async () => {
    const { hosts, groups, sources } = await loadInventory([tree.path('one.yml'), 'a:2222,c:22,']);
    assert.deepEqual(groups.get('ungrouped'), ['c']);
    assert.equal(hosts.get('a')?.vars['ansible_port'], undefined);
    assert.equal(hosts.get('c')?.vars['ansible_port'], 22);
    assert.deepEqual(sources, [tree.path('one.yml')]);
  });

  it('can be folders: files by name, with subfolders, and without what Ansible ignores', async () => {
    tree.write('site/10-base.yml', 'web: { hosts: { a: { v: 10 } } }\n');
    tree.write('site/20-more/hosts', 'a v=20\nc\n');
    tree.write('site/3.yml', 'web: { hosts: { a: { w: 3 } } }\n');
    tree.write('site/group_vars/web.yml', 'g: 1\n');
    tree.write('site/20-more/group_vars/web.yml', 'h: 1\n');
    tree.write('site/empty.yml', '# nothing yet\n');
    for (const name of ['.hidden', 'old.yml~', 'b.cfg', 'c.retry', 'README.md', 'x.bak', 'y.txt', 'z.orig'])
      tree.write(`site/${name}`, 'broken: [');
    const { hosts, sources } = await load('site');
    assert.deepEqual([...hosts.keys()], ['a', 'c']);
    assert.deepEqual({ ...hosts.get('a')?.vars }, { g: 1, v: 20, w: 3 });
    assert.deepEqual(sources, [tree.path('site')]);
  });

  it('are refused when they contain no host at all', async () => {
    tree.write('none/README.md', '');
    tree.write('empty.yml', '---\n');
    await assert.rejects(load('none'), {
      what: /directory .*none" contains no inventory/,
      why: /ignored, as in Ansible: README\.md/,
    });
    await assert.rejects(load('empty.yml', 'empty.yml'), /the inventory is empty/);
    assert.equal((await load('empty.yml', 'one.yml')).hosts.size, 1);
  });

  it('are refused in TOML, with the way to convert them', () =>
    assert.rejects(loadInventory(tree.write('hosts.toml', '[web.hosts]\na = {}\n')), {
      what: /TOML/,
      next: /ansible-inventory -i/,
    }));
});
