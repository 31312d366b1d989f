import assert from 'node:assert/strict';
import { chmodSync } from 'node:fs';
import { loadInventory } from '../../../lib/inventory/load.ts';
import { Tree } from '../tree.ts';

const LIST = {
  web: { hosts: ['web1', 'web2'], vars: { port: 80, ansible_group_priority: 2 }, children: ['canary'] },
  canary: ['web3'],
  lonely: { rack: 'left' },
  empty: {},
  _meta: { hostvars: { web1: { ansible_host: '192.0.2.1', motd: '{{ port }}' }, unused: { a: 1 } } },
};
const shell = (body: string) => `#!/bin/sh\n${body}\n`;
const prints = (data: object) => shell(`cat <<'EOF'\n${JSON.stringify(data)}\nEOF`);

describe('an inventory script', () => {
  let tree: Tree;
  beforeEach(() => {
    tree = new Tree();
  });
  afterEach(() => tree.dispose());

  const load = (text: string, seconds?: number) =>
    loadInventory(tree.write('inventory.sh', text), seconds === undefined ? {} : { seconds });

  it('is run with --list, and its groups, children, variables and hosts are read', async () => {
    const { hosts, groups, warnings } = await load(prints(LIST).replace('cat', '[ "$*" = --list ] && cat'));
    assert.deepEqual(Object.fromEntries(groups), {
      all: ['web1', 'web2', 'lonely', 'empty', 'web3'],
      ungrouped: [],
      web: ['web1', 'web2', 'web3'],
      canary: ['web3'],
      lonely: ['lonely'],
      empty: ['empty'],
    });
    assert.equal(hosts.get('web1')?.vars['ansible_host'], '192.0.2.1');
    assert.equal(hosts.get('web3')?.vars['port'], 80);
    assert.equal(hosts.get('lonely')?.vars['rack'], 'left');
    assert.equal(hosts.get('web1')?.place('port').file, tree.path('inventory.sh'));
    assert.deepEqual(warnings, []);
  });

  it('is asked for the variables of each host if it has no _meta', async () => {
    const text = shell(
      `case "$1" in --list) echo '{ "web": ["a", "b", "c"] }' ;; --host) [ "$2" = c ] || echo "{ \\"name\\": \\"$2\\" }" ;; esac`,
    );
    const { hosts } = await load(text);
    assert.deepEqual(
      [...hosts.values()].map(({ vars }) => vars['name']),
      ['a', 'b', undefined],
    );
  });

  it('can be replaced by a file with its output, such as that of ansible-inventory --list', async () => {
    const { hosts } = await loadInventory(tree.write('hosts.json', JSON.stringify(LIST)));
    assert.equal(hosts.get('web1')?.vars['ansible_host'], '192.0.2.1');
    assert.equal(hosts.get('web3')?.vars['port'], 80);
  });

  it('can print long numbers as strings', async () => {
    const { hosts } = await load(
      prints({ _meta: { hostvars: { a: { id: '9007199254740993', n: 1 } } }, web: ['a'] }),
    );
    assert.deepEqual({ ...hosts.get('a')?.vars }, { id: '9007199254740993', n: 1 });
  });

  it('can write messages to stderr, which become a warning', async () => {
    const { warnings } = await load(shell(`echo 'the cache is old' >&2; echo '{ "web": ["a"] }'`));
    assert.deepEqual(warnings, [`the inventory script ${tree.path('inventory.sh')}: the cache is old`]);
  });

  const bad: readonly (readonly [title: string, text: string, error: object])[] = [
    [
      'that fails',
      shell('echo "no token" >&2; exit 3'),
      { what: /failed with exit code 3/, why: 'no token', next: /^try it: .*inventory\.sh --list$/ },
    ],
    ['that is killed', shell('kill -9 $$'), { what: /failed with the signal SIGKILL/ }],
    [
      'that prints other text',
      shell('echo "loading config"; echo "{}"'),
      { what: /not JSON/, why: 'it begins with: loading config' },
    ],
    ['that prints half of its output', shell(`printf '{\n "web": ['`), { why: 'it is truncated' }],
    [
      'that prints a mistake',
      shell(`printf '{\\n "web": {} 5 }'`),
      { what: /not JSON/, why: 'the error is in line 2, column 12 of the output' },
    ],
    ['that prints nothing', shell(':'), { what: /not JSON/, why: 'it is empty' }],
    ['that prints a list', shell('echo "[]"'), { what: /must be a JSON object of groups/ }],
    [
      'with malformed hosts',
      prints({ web: { hosts: 'web1' } }),
      { what: 'hosts of the group "web" must be a list' },
    ],
    [
      'with malformed names',
      prints({ web: [1] }),
      { what: 'hosts of the group "web" must be a list of names' },
    ],
    [
      'with malformed variables of hosts',
      prints({ web: ['web1'], _meta: { hostvars: [] } }),
      { what: '_meta.hostvars must be an object' },
    ],
    ['with malformed variables', prints({ web: { vars: [] } }), { what: /vars of the group "web" must be/ }],
    [
      'with a group in itself',
      prints({ a: { children: ['b'] }, b: { children: ['a'] } }),
      { what: /can't be a child of/ },
    ],
    [
      'with a number that is too large',
      shell(`echo '{"a":{"id":9007199254740993}}'`),
      { what: /"id".*too large/ },
    ],
    ['with an interpreter that is a folder', '#!/etc\n', { what: /can't be started/, why: /EACCES/ }],
    [
      'with a missing interpreter',
      '#!/gone/python\n',
      { why: 'the interpreter in its shebang line does not exist' },
    ],
  ];
  for (const [title, text, error] of bad) {
    it(`${title} is refused`, () =>
      assert.rejects(load(text), { kind: 'input', where: { file: tree.path('inventory.sh') }, ...error }));
  }

  it('that does not end is stopped', async () => {
    await assert.rejects(load(shell('echo started >&2; sleep 300'), 2.5), {
      what: 'the inventory script timed out after 2.5 s',
      why: 'started',
    });
  });

  it('that is not executable is refused, with the command that helps', async () => {
    chmodSync(tree.write('inventory.py', '#!/usr/bin/env python3\nprint("{}")\n'), 0o644);
    await assert.rejects(loadInventory(tree.path('inventory.py')), {
      what: 'the inventory is a script, but it is not executable',
      next: `chmod +x ${tree.path('inventory.py')}`,
    });
  });
});
