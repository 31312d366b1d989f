import assert from 'node:assert/strict';
import { mkdirSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import * as library from '../../../lib/index.ts';
import { noExtraVars } from '../../../lib/inventory/vars/extra-vars.ts';
import { plan } from '../../../lib/run/prepare/plan.ts';
import { OPTION_SHAPES } from '../../../lib/util/shapes/option-shapes.ts';
import { emptyFolder, runHere, statuses } from '../../support/local-contract.ts';

const { definePlaybook, directory, file, parseInventory, run, secret, sh, touch } = library;
const inventoryWith = (vars: string) =>
  parseInventory(`all: {hosts: {here: {ansible_connection: local, ${vars}}}}`, 'hosts.yml');

describe('arguments without a static type', () => {
  const root = emptyFolder();

  it("keep the contents of a directory with recurse: 'no'", async () => {
    mkdirSync(`${root}/d`);
    writeFileSync(`${root}/d/kept`, '');
    await runHere([directory({ path: `${root}/d`, state: 'absent', recurse: 'no' as never })]);
    assert.deepEqual(readdirSync(`${root}/d`), ['kept']);
  });

  it("reject backup: '' and ignoreFailure: 'flaky'", () => {
    assert.throws(() => file({ path: '/a', content: '', backup: '' as never }), /backup .* true or false/);
    assert.throws(
      () => file({ path: '/a', content: '' }, { ignoreFailure: 'flaky' as never }),
      /true or false/,
    );
  });

  for (const [vars, what] of [
    ['port: 80, state: removed', /^state of task .* must be 'open' or 'closed', not "removed"$/],
    ['port: 70000', /^port of task .* must be a number from 1 to 65535, not 70000$/],
    ['port: null', /^port of task .* is null/],
    ['other: 1', /^port of task .* is undefined/],
  ] as const)
    it(`stop the run before its first play with ${vars}`, async () => {
      const playbook = definePlaybook({
        plays: [
          { name: 'first', hosts: 'all', tasks: [touch({ path: `${root}/first` })] },
          {
            name: 'second',
            hosts: 'all',
            tasks: (host) => [
              library.waitForPort({ port: host.vars['port'], state: host.vars['state'] } as never),
            ],
          },
        ],
      });
      await assert.rejects(run(playbook, { inventory: inventoryWith(vars) }), { kind: 'input', what });
      assert.deepEqual(readdirSync(root), []);
    });

  it('may be null until an earlier play sets them', async () => {
    let path: string | null = null;
    const first = library.withResult(touch({ path: `${root}/a` }), () => {
      path = `${root}/b`;
      return [];
    });
    const playbook = definePlaybook({
      plays: [
        { name: 'first', hosts: 'all', tasks: first },
        { name: 'second', hosts: 'all', tasks: () => [touch({ path: path as string })] },
      ],
    });
    await run(playbook, { inventory: inventoryWith('a: 1') });
    assert.deepEqual(readdirSync(root), ['a', 'b']);
  });

  it('reach the host from a secret, which the result hides', async () => {
    const result = await runHere([
      directory({ path: secret(`${root}/hunter`), mode: secret('0710') } as never),
    ]);
    assert.equal(statSync(`${root}/hunter`).mode & 0o777, 0o710);
    assert.doesNotMatch(JSON.stringify(result), /hunter/);
  });

  it('keep the forms that released versions accept', async () => {
    const tasks = [
      directory({ path: `${root}/d`, state: 'directory', mode: 750 } as never, { tags: 'web' } as never),
      file({ path: `${root}/f`, state: 'file', content: '', validate: false, backup: null } as never),
      library.command(
        { run: sh`touch ${root}/c`, creates: `${root}/c`, env: [] } as never,
        { oneAtATime: true } as never,
      ),
    ];
    await runHere(tasks);
    assert.deepEqual(readdirSync(root), ['c', 'd', 'f']);
  });

  it('are reported with the path to a nested value', () => {
    assert.throws(() => library.packageFiles({ files: [{ url: true, sha256: 'a' }] } as never), {
      what: /^files\[0\]\.url of task .* must be a string, not true$/,
    });
  });

  it('notify only the handlers whose condition holds', async () => {
    const handler = { name: `touch in ${root}`, script: sh`touch ${root}/handled` };
    const tasks = [
      touch({ path: `${root}/a` }, { notify: false }),
      touch({ path: `${root}/b` }, { notify: [false, handler, ''] }),
    ];
    assert.deepEqual(await statuses(tasks), ['changed', 'changed', 'changed']);
    assert.deepEqual(readdirSync(root), ['a', 'b', 'handled']);
  });
});

describe('the options of a play', () => {
  const base = { name: 'p', hosts: 'all', tasks: [touch({ path: '/a' })] };
  const planned = (options: object) =>
    plan({ plays: [{ ...base, ...options }] }, inventoryWith('a: 1'), noExtraVars, {})[0]?.play;

  it("take Ansible's spellings", () => {
    assert.deepEqual(
      planned({ become: 'no', anyErrorsFatal: 'no', always: secret('yes'), throttle: '2', tags: 'web' }),
      {
        ...base,
        become: false,
        anyErrorsFatal: false,
        always: true,
        throttle: 2,
        tags: ['web'],
      },
    );
  });

  it('each reject a value of another type', () => {
    for (const [name, [member]] of Object.entries(OPTION_SHAPES.Play.fields))
      if (member !== 'unknown')
        assert.throws(() => planned({ [name]: new Map() }), {
          what: new RegExp(`^${name} of play .* must be `),
        });
  });
});
