import assert from 'node:assert/strict';
import { action, check, file, PlayError, type RunEvent, sh, type Task } from '../../../lib/index.ts';
import type { RunRequest } from '../../../lib/model/results/run-request.ts';
import { runRequest, undoRun } from '../../../lib/request/index.ts';
import { eachWorld, rewriting, saidIn } from './world.ts';

describe('undo after a failed run without changes @full', () => {
  const world = eachWorld();
  const inventory = { all: { vars: { ansible_connection: 'local' }, hosts: { a: {}, down: {} } } };
  const connect = async ({ name }: { readonly name: string }) => {
    if (name === 'down') throw new PlayError({ kind: 'unreachable', what: 'no route' });
    return rewriting(world(), []);
  };
  const settings = () => ({ journal: `${world().top}/runs`, undo: world().store, inventory: 'hosts' });
  const write = () => file({ path: world().at('f'), content: 'new' });
  /** The first has undo records, and the second has none. */
  const invalid = () => file({ path: world().at('g'), content: 'bad', validate: () => sh`false` });
  const refused = () => check({ that: 'it is ready', probe: sh`:`, holds: () => 'it is not' });
  const converged = () => check({ that: 'it is ready', probe: sh`:`, holds: () => true });
  const start = (playbook: string, tasks: readonly Task[], request: Partial<RunRequest> = {}, hosts = 'a') =>
    runRequest(
      { playbook, ...settings(), ...request },
      { inventory, connect, cwd: world().top, playbook: { plays: [{ name: 'p', hosts, tasks }] } },
    );
  beforeEach(async () => {
    world().sh('printf old >f; touch ../one.mjs ../two.mjs');
    await start('one.mjs', [write()]);
  });

  async function undo(run?: number | string, request: Partial<RunRequest> = {}) {
    const events: RunEvent[] = [];
    const { exitCode, errors } = await undoRun(
      run,
      { ...settings(), limit: 'a', ...request },
      { inventory, connect, cwd: world().top, onEvent: (event) => void events.push(event) },
    );
    const command = /ts-play undo (\w+)$/.exec(errors[0]?.next ?? '')?.[1];
    return { exitCode, content: world().sh('cat f'), command, said: saidIn(events) };
  }

  const STOPPED: Record<string, () => Promise<unknown>> = {
    'a failed validation': () => start('two.mjs', [invalid()]),
    'a failed check @ci': () => start('two.mjs', [refused()]),
    'a failed command': () => start('two.mjs', [action({ title: 'migrate', run: sh`false` })]),
    'a run that reached no host': () => start('two.mjs', [write()], {}, 'down'),
    'two failures': () => start('two.mjs', [invalid()]).then(() => start('two.mjs', [invalid()])),
    'a later dry run': () =>
      start('two.mjs', [invalid()]).then(() => start('one.mjs', [write()], { check: true })),
    'a playbook with the same task': () => start('two.mjs', [write(), refused()]),
    'a playbook with the same name in another directory': () => start('db/one.mjs', [refused()]),
    'the deletion of the first playbook': () =>
      start('two.mjs', [refused()]).then(() => world().sh('rm ../one.mjs')),
  };
  for (const [title, prepare] of Object.entries(STOPPED))
    it(`stops, and names the command for the other run, after ${title}`, async () => {
      await prepare();
      const { exitCode, content, command, said } = await undo();
      assert.deepEqual([exitCode, content, command], [2, 'new', '1'], said);
      assert.match(said, /belongs to one\.mjs\nthis breaks the rule other-playbook/);
      assert.deepEqual(await undo(command), { exitCode: 0, content: 'old', command: undefined, said: '' });
    });

  const rename = () => world().sh('rm ../one.mjs');
  const CORRECT: Record<string, () => Promise<unknown>> = {
    'a failure of the same playbook @ci': () => start('one.mjs', [invalid()]),
    'another spelling of its path': () => start('./one.mjs', [refused()]),
    'its absolute path': () => start(`${world().top}/one.mjs`, [invalid()]),
    'a new name of the playbook': () => start('two.mjs', [write(), invalid()]).then(rename),
    'a converged run of another playbook': () => start('two.mjs', [converged()]),
    'a converged run in a fleet with a host that is down': () => start('two.mjs', [converged()], {}, 'all'),
    'a failure that a converged run follows': () =>
      start('two.mjs', [invalid()]).then(() => start('two.mjs', [converged()])),
    'a failure that a run of the first playbook follows': () =>
      start('two.mjs', [refused()]).then(() => start('one.mjs', [refused()])),
    'a failed dry run': () => start('two.mjs', [refused()], { check: true }),
    'a failure with another inventory': () => start('two.mjs', [refused()], { inventory: 'staging' }),
  };
  for (const [title, prepare] of Object.entries(CORRECT))
    it(`continues after ${title}`, async () => {
      await prepare();
      const { exitCode, content, said } = await undo();
      assert.deepEqual([exitCode, content], [0, 'old'], said);
    });

  it('rolls back only the failed run if it has changed something', async () => {
    await start('two.mjs', [file({ path: world().at('h'), content: 'new' }), invalid()]);
    assert.deepEqual([(await undo()).exitCode, world().sh('ls; cat f')], [0, 'f\nnew']);
  });

  describe('without a journal', () => {
    it('stops, and names the records of the other run', async () => {
      await start('two.mjs', [invalid()]);
      const { exitCode, content, command } = await undo(undefined, { journal: false });
      assert.deepEqual([exitCode, content], [2, 'new']);
      assert.equal((await undo(command, { journal: false })).content, 'old');
    });

    it('continues after a failure of the same playbook in a second checkout', async () => {
      await start('/builds/7/one.mjs', [invalid()]);
      assert.equal((await undo(undefined, { journal: false })).content, 'old');
    });
  });
});
