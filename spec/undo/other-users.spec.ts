import assert from 'node:assert/strict';
import {
  type Connection,
  command,
  file,
  type RunEvent,
  secret,
  service,
  sh,
  type Task,
} from '../../lib/index.ts';
import { runRequest, undoRun } from '../../lib/request/index.ts';
import { fakeSystemd } from './service.ts';
import { asNobody, eachWorld, IS_ROOT, rewriting, saidIn } from './world.ts';

const SUDO = /sudo -n -H -u nobody -- /;

describe('undo of a run with and without become @ci', () => {
  const world = eachWorld();
  before(function () {
    if (!IS_ROOT) this.skip();
  });

  /** Imitates sudo, and gives root and nobody separate record directories. */
  async function connect(): Promise<Connection> {
    const { store, top } = world();
    const root = rewriting(world(), [...fakeSystemd(world()), [store, `${top}/root-store`]]);
    const user = asNobody(world(), rewriting(world(), []));
    return {
      run: (command, options) =>
        SUDO.test(command) ? user.run(command.replace(SUDO, ''), options) : root.run(command, options),
      close: async () => void (await Promise.all([root.close(), user.close()])),
    };
  }

  /** The user changes the service's file, root runs its tasks, and the run is rolled back. */
  async function undoAfter(
    asRoot: readonly Task[],
    { isRootFirst = false, answers = [true, true], more = {} } = {},
  ) {
    world().sh('mkdir app; echo old | tee app/conf ../app.loaded; chown -R 65534:65534 ..');
    const plays = [
      {
        name: 'user',
        hosts: 'all',
        become: 'nobody',
        tasks: [file({ path: world().at('app/conf'), content: 'new\n' })],
      },
      { name: 'root', hosts: 'all', tasks: asRoot },
    ];
    if (isRootFirst) plays.reverse();
    const events: RunEvent[] = [];
    const reporters = [{ onEvent: (event: RunEvent) => void events.push(event), async end() {} }];
    const context = {
      inventory: { all: { hosts: { here: { ansible_connection: 'local' } } } },
      connect,
      reporters,
    };
    const journal = `${world().top}/runs`;
    const request = { playbook: 'site', inventory: 'hosts', journal, undo: world().store };
    assert.equal(
      (await runRequest(request, { ...context, playbook: { plays } })).exitCode,
      0,
      saidIn(events),
    );
    const { exitCode } = await undoRun(
      undefined,
      { journal },
      { ...context, ...more, approve: () => answers.shift() === true },
    );
    return { state: [exitCode, world().sh('cat app/conf ../app.loaded')], said: saidIn(events) };
  }

  const restart = () => service({ name: 'app', state: 'restarted' });
  const ownFile = () => file({ path: world().at('other'), content: '' });

  for (const answer of [true, false])
    it(`fails if only the ${answer ? 'first' : 'second'} user's rollback is approved`, async () => {
      const { state, said } = await undoAfter([ownFile()], { answers: [answer, !answer] });
      assert.equal(state[0], 2);
      assert.match(said, /has no verified result/);
    });

  it('does not continue with the next user after a failed batch', async () => {
    const notify = { name: 'test', script: sh`[ -e ${world().at('other')} ]` };
    const task = file({ path: world().at('other'), content: '' }, { notify });
    const { state, said } = await undoAfter([task], { more: { serial: 1 } });
    assert.deepEqual(state, [2, 'new\nold']);
    assert.match(said, /plays not started: prepare undo 2, undo 2/);
  });

  it('fails and names a restart that it has not repeated', async () => {
    const { state, said } = await undoAfter([restart()]);
    assert.deepEqual(state, [2, 'old\nnew'], said);
    assert.match(said, /app.*restored files of another user, so run it yourself/);
  });

  it('fails if it has repeated the restart too early', async () => {
    const { state, said } = await undoAfter([ownFile(), restart()]);
    assert.deepEqual(state, [2, 'old\nnew'], said);
  });

  it('succeeds if it repeats the restart after all files', async () => {
    const { state, said } = await undoAfter([ownFile(), restart()], { isRootFirst: true });
    assert.deepEqual(state, [0, 'old\nold'], said);
  });

  it('fails if it has repeated a restart command too early', async () => {
    const { state, said } = await undoAfter([
      ownFile(),
      command({ run: sh`systemctl restart app`, changedWhen: false }),
    ]);
    assert.deepEqual(state, [2, 'old\nnew'], said);
  });

  it('becomes a user whose name is masked in the output', async () => {
    const { state, said } = await undoAfter([file({ path: world().at('user'), content: secret('nobody') })], {
      isRootFirst: true,
    });
    assert.deepEqual(state, [0, 'old\nold'], said);
  });

  it('succeeds without a restart task', async () => {
    const { state, said } = await undoAfter([ownFile()]);
    assert.deepEqual(state, [0, 'old\nold'], said);
  });
});
