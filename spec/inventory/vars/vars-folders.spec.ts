import assert from 'node:assert/strict';
import { symlinkSync } from 'node:fs';
import { loadInventory } from '../../../lib/inventory/load.ts';
import { PlayError } from '../../../lib/util/errors.ts';
import { Tree } from '../tree.ts';

const INVENTORY = 'all: { children: { site: { children: { web: { hosts: { web1.example: } } } } } }\n';

describe('group_vars and host_vars', () => {
  let tree: Tree;
  beforeEach(() => {
    tree = new Tree({ 'inventory/hosts.yml': INVENTORY });
  });
  afterEach(() => tree.dispose());

  const load = (...sources: readonly string[]) =>
    loadInventory(
      sources.length === 0 ? tree.path('inventory/hosts.yml') : sources.map((s) => tree.path(s)),
      {
        playbookFolder: tree.path('book'),
      },
    );
  const host = async (...sources: readonly string[]) => {
    const found = (await load(...sources)).hosts.get('web1.example');
    assert.ok(found);
    return found;
  };

  it('override each other in the order of Ansible', async () => {
    const layers = [
      'group all',
      'group site',
      'group web',
      'inventory/group_vars/all.yml',
      'book/group_vars/all/main.yml',
      'inventory/group_vars/site.json',
      'inventory/group_vars/web/a',
      'inventory/group_vars/web/b.yaml',
      'book/group_vars/site',
      'book/group_vars/web.yml',
      'host web1.example',
      'inventory/host_vars/web1.example.yml',
      'book/host_vars/web1.example/deep/x.yml',
    ];
    // Each pair of layers has a variable that only these two set.
    const varsOf = (layer: number) =>
      JSON.stringify(
        Object.fromEntries(
          layers.flatMap((_, other) =>
            other === layer ? [] : [[`v${Math.min(layer, other)}_${Math.max(layer, other)}`, layer]],
          ),
        ),
      );
    tree.write(
      'inventory/hosts.yml',
      `all: { vars: ${varsOf(0)}, children: { site: { vars: ${varsOf(1)}, children: { web: { vars: ${varsOf(2)}, hosts: { web1.example: ${varsOf(10)} } } } } } }`,
    );
    for (const [index, layer] of layers.entries()) if (layer.includes('/')) tree.write(layer, varsOf(index));
    const { vars, definitions, place } = await host();
    const expected = layers.flatMap((_, high) =>
      Array.from({ length: high }, (_, low) => [`v${low}_${high}`, high] as const),
    );
    assert.deepEqual({ ...vars }, Object.fromEntries(expected));
    assert.deepEqual(
      definitions('v4_11').map(({ from, value }) => [from, value]),
      [
        ['group_vars/all/main.yml', 4],
        ['host_vars/web1.example.yml', 11],
      ],
    );
    assert.deepEqual(place('v2_9'), { file: tree.path('book/group_vars/web.yml'), line: 1, column: 20 });
  });

  it('of a later source override those of an earlier one, whatever the depth of the group', async () => {
    tree.write('other/hosts', 'web1.example\n');
    tree.write('inventory/group_vars/web.yml', 'a: web\nb: web\n');
    tree.write('other/group_vars/site.yml', 'a: site\n');
    assert.deepEqual({ ...(await host('inventory/hosts.yml', 'other')).vars }, { a: 'site', b: 'web' });
    assert.deepEqual({ ...(await host('other', 'inventory/hosts.yml')).vars }, { a: 'web', b: 'web' });
  });

  it('are read once when the playbook is next to the inventory', async () => {
    tree.write('inventory/group_vars/all.yml', 'a: 1\n');
    const { hosts } = await loadInventory(tree.path('inventory/hosts.yml'), {
      playbookFolder: tree.path('inventory'),
    });
    assert.equal(hosts.get('web1.example')?.definitions('a').length, 1);
  });

  it('are ignored for other names, in hidden files, backups and files of other kinds', async () => {
    for (const name of [
      'db.yml',
      'web.yml~',
      '.web.yml',
      'web.txt',
      'web/.x.yml',
      'web/x.yml~',
      'web/README.md',
    ])
      tree.write(`inventory/group_vars/${name}`, 'a: 1\n');
    tree.write('inventory/host_vars/web1.yml', 'a: 1\n');
    tree.write('inventory/group_vars/site.yml', '---\n# nothing yet\n');
    assert.deepEqual({ ...(await host()).vars }, {});
  });

  it('prefer a folder to a file, as Ansible does, with a warning', async () => {
    tree.write('inventory/group_vars/web/main.yml', 'a: folder\n');
    tree.write('inventory/group_vars/web.yml', 'a: file\n');
    const { hosts, warnings } = await load();
    assert.equal(hosts.get('web1.example')?.vars['a'], 'folder');
    assert.match(
      warnings?.join('\n') ?? '',
      /group_vars\/web\.yml is ignored, as in Ansible, because .*\/web exists: merge the two files$/,
    );
  });

  it('warn about a priority, which counts only in the inventory', async () => {
    tree.write('inventory/group_vars/web.yml', 'ansible_group_priority: 10\n');
    assert.match(
      (await load()).warnings?.join('\n') ?? '',
      /ansible_group_priority \(.*web\.yml:1\) has no effect/,
    );
  });

  const bad: readonly (readonly [name: string, text: string, what: RegExp, place?: string])[] = [
    ['group_vars/web.yml', 'a: [\n', /not valid YAML/, '1:4'],
    ['group_vars/web.yml', '- a: 1\n', /variables must be a map/, '1:1'],
    ['host_vars/web1.example', 'a: 1\n2: b\n', /the variable name 2 is not a string/, '2:1'],
    ['group_vars', 'a: 1\n', /group_vars must be a directory/],
    ['group_vars/web.yml', '$ANSIBLE_VAULT;1.1;AES256\n6162\n', /not valid Ansible Vault data/],
  ];
  for (const [name, text, what, place] of bad) {
    it(`are refused with their place: ${name} with ${JSON.stringify(text)}`, async () => {
      const file = tree.write(`inventory/${name}`, text);
      await assert.rejects(load(), (error) => {
        assert.ok(error instanceof PlayError);
        assert.match(error.what, what);
        assert.equal(error.where.file, file);
        if (place !== undefined) assert.equal(`${error.where.line}:${error.where.column}`, place);
        return true;
      });
    });
  }

  it('are skipped with a warning when a link is broken', async () => {
    tree.write('inventory/group_vars/db.yml', '');
    symlinkSync('gone.yml', tree.path('inventory/group_vars/web.yml'));
    assert.match(String((await load()).warnings), /web\.yml is ignored.*gone\.yml/);
  });
});
