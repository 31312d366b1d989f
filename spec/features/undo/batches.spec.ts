import assert from 'node:assert/strict';
import { type UndoOptions, undoPlaybook } from '../../../lib/adhoc/index.ts';
import { action, file, PlayError, parseInventory, type RunOptions, sh } from '../../../lib/index.ts';
import { runRequest, undoRun } from '../../../lib/request/index.ts';
import { eachWorld, rewriting } from './world.ts';

describe('undo with serial @full', () => {
  const world = eachWorld();
  const inventory = parseInventory(
    'all: { vars: { ansible_connection: local }, hosts: { b: , a: , c: } }',
    'hosts.yml',
  );
  const store = () => `${world().top}/HOST`;
  const options = (down?: string): Required<Pick<RunOptions, 'inventory' | 'undo' | 'connect'>> => ({
    inventory,
    undo: store(),
    async connect({ name }) {
      if (name === down) throw new PlayError({ kind: 'unreachable', what: 'no route' });
      return rewriting(world(), [
        [store(), `${world().top}/store-${name}`],
        ['/var/lib/ts-play/owed', `${world().top}/markers-${name}`],
      ]);
    },
  });
  const undo = (given: UndoOptions, down?: string) =>
    world().undo({ store: store(), ...given }, options(down));
  const files = () => world().sh('cat */f');

  const afterLog = () =>
    action({
      title: 'wait',
      run: sh`for _ in $(seq 200); do [ ! -e ${world().at('log')} ] || break; sleep 0.05; done`,
    });

  /** Each host's handler logs the files of all hosts. */
  async function deploy(content = '1', limit = 'all'): Promise<void> {
    world().sh('[ -e a ] || { mkdir a b c; printf 0 | tee a/f b/f c/f; }');
    const tasks = ({ name }: { readonly name: string }) => {
      const script = sh`cd ${world().root}; echo ${name} "$(cat */f)" >>log; [ ! -e ${name}.broken ]`;
      return [file({ path: world().at(`${name}/f`), content }, { notify: { name: 'restart', script } })];
    };
    const { exitCode, said } = await world().run(
      { plays: [{ name: 'p', hosts: 'all', serial: 3, tasks }] },
      { ...options(), limit },
    );
    assert.equal(exitCode, 0, said);
    world().sh('rm log');
  }

  it('asks once, and finishes each batch before the next @ci', async () => {
    await deploy();
    const asked: string[] = [];
    const approve: UndoOptions['approve'] = (all) =>
      asked.push(
        all
          .map(({ host }) => host)
          .sort()
          .join(),
      ) > 0;
    const { exitCode, said } = await undo({ serial: 1, approve });
    assert.deepEqual([exitCode, said, asked], [0, '', ['a,b,c']]);
    assert.equal(world().sh('cat log'), 'a 011\nb 001\nc 000');
  });

  it('stops at a failed batch, also when it is repeated', async () => {
    await deploy();
    world().sh('touch b.broken');
    for (const attempt of ['first', 'second']) {
      const { exitCode, said } = await undo({ serial: 2 });
      assert.deepEqual([exitCode, files()], [2, '001'], `${attempt}: ${said}`);
      assert.match(said, /hosts not changed: c/);
    }
    world().sh('rm b.broken');
    const { exitCode, said } = await undo({ serial: 2 });
    assert.deepEqual([exitCode, files()], [0, '000'], said);
  });

  for (const oneAtATime of [undefined, 'app'])
    it(`begins with a host that is still broken${oneAtATime ? ', not with one that waited for it' : ''} @ci`, async () => {
      world().sh('mkdir a b c; printf 0 | tee a/f b/f c/f; touch c.broken');
      const tasks = ({ name }: { readonly name: string }) => {
        const script = sh`cd ${world().root}; echo ${name} >>log; [ ! -e ${name}.broken ]`;
        const notify = { name: 'restart', script, ...(oneAtATime && { oneAtATime }) };
        return [
          file({ path: world().at(`${name}/f`), content: '1' }, { notify }),
          ...(name === 'c' ? [] : [afterLog()]),
        ];
      };
      await world().run({ plays: [{ name: 'p', hosts: 'all', tasks }] }, options());
      world().sh('rm log c.broken');
      const { exitCode, said } = await undo({ serial: 1 });
      assert.deepEqual([exitCode, world().sh('cat log')], [0, 'c\na\nb'], said);
    });

  it('begins with a host that is still broken according to the journal @ci', async () => {
    const tasks = ({ name }: { readonly name: string }) => [
      file({ path: world().at(name), content: '1' }),
      action({ title: 'test', run: sh`[ ${name} != b ]` }),
    ];
    const settings = { journal: `${world().top}/runs`, undo: store() };
    const context = { inventory, connect: options().connect };
    const playbook = { plays: [{ name: 'p', hosts: 'all', tasks }] };
    await runRequest({ playbook: 'site', inventory: 'hosts', ...settings }, { ...context, playbook });
    const result = await undoRun(undefined, settings, { ...context, serial: 1 });
    assert.deepEqual(
      result.tasks.flatMap(({ host, status }) => (status === 'changed' ? host : [])),
      ['b', 'a', 'c'],
    );
  });

  it('is not needed in a directory that the hosts share @ci', async () => {
    world().sh('for h in a b c; do for n in 1 2 3 4; do printf 0 >$h$n; done; done');
    const before = world().state();
    const tasks = ({ name }: { readonly name: string }) =>
      [1, 2, 3, 4].map((n) => file({ path: world().at(name + n), content: '1' }));
    await world().run({ plays: [{ name: 'p', hosts: 'all', tasks }] }, options());
    const { exitCode, said } = await undo({});
    assert.deepEqual([exitCode, world().state()], [0, before], said);
  });

  it('selects the run from the records of all hosts', async () => {
    await deploy();
    await deploy('2', 'c');
    assert.deepEqual([(await undo({ serial: 1 })).exitCode, files()], [0, '111']);
  });

  it('changes nothing without approval, or if a host is unreachable', async () => {
    await deploy();
    await undo({ serial: 1, approve: () => false });
    assert.deepEqual([(await undo({ serial: 1 }, 'c')).exitCode, files()], [4, '111']);
  });

  it('rejects an invalid size @ci', () => {
    for (const serial of [0, 1.5])
      assert.throws(() => undoPlaybook('all', { serial }), /serial of undo must be/);
  });
});
