import assert from 'node:assert/strict';
import { STORE } from '../../../lib/features/undo/store/location.ts';
import {
  type Connection,
  command,
  file,
  type RunEvent,
  secret,
  service,
  sh,
  type Task,
} from '../../../lib/index.ts';
import { runRequest, undoRun } from '../../../lib/request/index.ts';
import { quote } from '../../../lib/util/sh.ts';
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

describe('undo after a newer run of another user @ci', () => {
  const world = eachWorld();
  before(function () {
    if (!IS_ROOT) this.skip();
  });
  beforeEach(() => {
    world().sh(`echo old | tee laptop >ci; chmod 777 .; chmod 666 *; chown 65534 . ..
      echo nobody:x:65534:65534::${world().top}: >../passwd; mkdir -m 755 ../daemon; chown 1 ../daemon; chmod 755 ..`);
  });

  type Login = 'root' | 'root without sudo' | 'nobody' | 'daemon';
  function loginAs(login: Login) {
    const { top } = world();
    const connect = async (): Promise<Connection> => {
      const root = rewriting(world(), [
        [STORE, login === 'daemon' ? `${top}/daemon/store` : `${top}/root-store`],
        ['/etc/passwd', `${top}/passwd`],
      ]);
      const nobody = asNobody(world(), rewriting(world(), [[STORE, '/proc/none']]));
      const run: Connection['run'] = (command, options) => {
        if (login === 'nobody') return nobody.run(command, options);
        if (login === 'daemon')
          return root.run(
            `cd /; exec setpriv --reuid 1 --regid 1 --clear-groups sh -c ${quote(command)}`,
            options,
          );
        if (!SUDO.test(command)) return root.run(command, options);
        return login === 'root' ? nobody.run(command.replace(SUDO, ''), options) : root.run('false', options);
      };
      return { run, close: async () => void (await Promise.all([root.close(), nobody.close()])) };
    };
    return { connect, inventory: { all: { hosts: { here: { ansible_connection: 'local' } } } } };
  }
  const on = (controller: string) => ({ journal: `${world().top}/${controller}`, undo: true });
  const state = () => world().sh('cat laptop ci | xargs');

  async function deploy(controller: string, login: Login) {
    world().sh(`chown ${login.split(' ')[0]}: ${controller}`);
    const tasks = [file({ path: world().at(controller), content: 'new\n' })];
    const { exitCode } = await runRequest(
      { playbook: controller, inventory: 'hosts', ...on(controller) },
      { ...loginAs(login), playbook: { plays: [{ name: 'p', hosts: 'all', tasks }] } },
    );
    assert.equal(exitCode, 0);
  }

  it('selects that run as root', async () => {
    await deploy('laptop', 'root');
    await deploy('ci', 'nobody');
    const { exitCode } = await undoRun(undefined, on('laptop'), loginAs('root'));
    assert.deepEqual([exitCode, state()], [0, 'new old']);
  });

  for (const login of ['root without sudo', 'daemon'] as const) {
    it(`refuses as ${login}, and names both commands @full`, async () => {
      await deploy('laptop', login);
      await deploy('ci', 'nobody');
      await assert.rejects(undoRun(undefined, on('laptop'), loginAs(login)), {
        what: /newer run has changed here as the user nobody/,
        next: /--become-user nobody; .*ts-play undo 1$/,
      });
      assert.equal(state(), 'new new');
      await undoRun(1, on('laptop'), loginAs(login));
      assert.equal(state(), 'old new');
    });

    it(`ignores an older run as ${login} @full`, async () => {
      await deploy('ci', 'nobody');
      await deploy('laptop', login);
      await undoRun(undefined, on('laptop'), loginAs(login));
      assert.equal(state(), 'old new');
    });
  }
});
