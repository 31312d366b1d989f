import assert from 'node:assert/strict';
import { loadInventory } from '../../../lib/inventory/load.ts';
import { formatError, type PlayError } from '../../../lib/util/errors.ts';
import { Secret, secret } from '../../../lib/util/secrets/secret.ts';
import { Tree } from '../tree.ts';

describe('an inventory in TypeScript', () => {
  let tree: Tree;
  beforeEach(() => {
    tree = new Tree();
  });
  afterEach(() => tree.dispose());

  const load = (exported: unknown, seconds?: number) =>
    loadInventory(tree.write('hosts.ts', ''), { loadModule: async () => exported, seconds });

  it('exports a function that returns the same data as YAML, also asynchronously', async () => {
    const data = {
      all: { vars: { a: 1, unset: undefined } },
      web: { hosts: { 'web[1:2]': { motd: '{{ literal }}', password: secret('s3cret') }, web3: null } },
    };
    for (const made of [() => data, async () => data]) {
      const { hosts, groups, sources } = await load(made);
      assert.deepEqual(groups.get('web'), ['web1', 'web2', 'web3']);
      const { password, ...others } = { ...hosts.get('web1')?.vars } as Record<string, unknown>;
      assert.deepEqual(others, { a: 1, motd: '{{ literal }}' });
      assert.ok(password instanceof Secret);
      assert.deepEqual(sources, [tree.path('hosts.ts')]);
    }
  });

  it('is loaded also if the program has no loader of its own', async () => {
    const code = 'export default () => ({ web: { hosts: { web1: {} } } })';
    for (const file of [tree.write('hosts.mjs', code), tree.write('hosts.ts', `${code} satisfies object;\n`)])
      assert.deepEqual([...(await loadInventory(file)).hosts.keys()], ['web1']);
    await assert.rejects(loadInventory(tree.write('bad.mjs', 'x y')), /can’t be loaded/);
  });

  const bad: readonly (readonly [title: string, exported: unknown, error: object])[] = [
    ['exports no function', {}, { what: /exports no function/, next: /defineInventory/ }],
    ['returns no groups', () => 5, { what: /an inventory must be a map of groups/ }],
    [
      'returns undefined',
      () => undefined,
      { what: "the inventory is undefined, which an inventory can't contain" },
    ],
    ['returns null', () => null, { what: 'the inventory is empty' }],
    [
      'returns a function in a list',
      () => ({ web: { vars: { ports: [80, () => 81] } } }),
      { what: "web.vars.ports[1] is a function, which an inventory can't contain" },
    ],
    [
      'returns a number that JSON does not have',
      () => ({ web: { vars: { share: Number.NaN } } }),
      { what: "web.vars.share is NaN, which an inventory can't contain" },
    ],
    [
      'throws a string',
      () => {
        throw 'no token';
      },
      { what: 'the inventory threw an error', why: 'no token' },
    ],
    [
      'returns a misspelt key',
      () => ({ web: { host: {} } }),
      { what: /unknown key "host"/, next: /"hosts"/ },
    ],
    [
      'returns a date',
      () => ({ web: { vars: { since: new Date() } } }),
      { what: "web.vars.since is an object of the class Date, which an inventory can't contain" },
    ],
    [
      'throws',
      () => {
        throw new Error('no token');
      },
      { what: 'the inventory threw an error', why: 'no token' },
    ],
  ];
  for (const [title, exported, error] of bad) {
    it(`that ${title} is refused`, () => assert.rejects(load(exported), { kind: 'input', ...error }));
  }

  it('that returns two mistakes is refused with both', () =>
    assert.rejects(
      load(() => ({ web: { vars: { a: Number.NaN, b: Number.NaN } } })),
      (error: PlayError) => /vars\.a is NaN.*vars\.b is NaN/s.test(formatError(error)),
    ));

  it('that does not end is refused', () =>
    assert.rejects(
      load(() => new Promise(() => {}), 0.05),
      { what: /timed out after 0\.05 s/ },
    ));
});
