// The timer is a stand-in here: the specs start the script `revert` themselves. spec/hosts/lock-outs.spec.ts has real hosts.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import {
  action,
  confirmed,
  directory,
  file,
  git,
  line,
  link,
  PlayError,
  permissions,
  type RunOptions,
  secret,
  sh,
  type Task,
  user,
} from '../../../lib/index.ts';
import { counter } from './counter.ts';
import { eachWorld, rewriting } from './world.ts';

describe('confirmed @full', () => {
  const world = eachWorld();
  let logins: unknown[] = [];
  beforeEach(() => {
    logins = [];
    world().sh('echo open >door; mkdir d; echo hunter-0 >d/f; ln -s f d/l');
  });

  /** A host that refuses all but the user `other` while the file `door` says so. */
  const connect: RunOptions['connect'] & object = async ({ vars }) => {
    logins.push(vars['ansible_user']);
    if (readFileSync(world().at('door'), 'utf8') === 'shut\n' && vars['ansible_user'] !== 'other')
      throw new PlayError({
        kind: 'unreachable',
        code: 'login-refused',
        what: 'here refused the login of root',
      });
    return rewriting(world(), []);
  };
  const door = (content: string, then = sh`:`) =>
    file(
      { path: world().at('door'), content: `${content}\n` },
      {
        tags: ['door'],
        notify: { name: 'load', script: sh`cat ${world().at('door')} >>${world().top}/log; ${then}` },
      },
    );
  const play = (tasks: readonly Task[], more = {}) => world().play(tasks, { connect, ...more });
  const later = () => file({ path: world().at('after'), content: '' });

  it('keeps changes after a new login, leaves no copy, and logs in only once if nothing changes @ci', async () => {
    const tasks = [
      ...confirmed({
        tasks: [
          door('wide'),
          file({ path: world().at('d/f'), content: 'hunter-1', secret: true, mode: '0600' }),
        ],
      }),
    ];
    const { exitCode, said } = await play(tasks);
    assert.deepEqual([exitCode, logins.length], [0, 2], said);
    assert.match(said, /needs root and systemd/);
    assert.equal(
      world().sh('cat door ../log; grep -rl hunter ../store || ls ../store | grep -c confirm || :'),
      'wide\nwide\n0',
    );
    assert.deepEqual([(await play(tasks)).exitCode, logins.length], [0, 3]);
    await world().undo();
    assert.equal(world().sh('cat door'), 'open');
  });

  const notifying = (name: string, handlers: readonly string[]) =>
    file(
      { path: world().at(name), content: 'shut\n' },
      { notify: handlers.map((each) => ({ name: each, script: sh`echo ${each} >>${world().top}/log` })) },
    );

  it('keeps the order of notify lists in a revert @ci', async () => {
    await play(confirmed({ tasks: [notifying('a', ['restart']), notifying('door', ['build', 'restart'])] }));
    assert.equal(world().sh('xargs <../log'), 'build restart build restart');
  });

  it('keeps the order of notify lists in a later undo', async () => {
    await play(confirmed({ tasks: [notifying('a', ['restart']), notifying('b', ['build', 'restart'])] }));
    await world().undo();
    assert.equal(world().sh('xargs <../log'), 'build restart build restart');
  });

  it('restores a value again that a handler of the revert has changed, and no other', async () => {
    world().sh('echo 1 >loaded; echo 1 >count');
    const [loaded, count] = [world().at('loaded'), world().at('count')];
    const loads = sh`echo 2 >${loaded}; touch -d 2020-01-01 ${count}`;
    const tasks = [counter(loaded, '2'), counter(count, '2'), counter(count, '3'), door('shut', loads)];
    const { exitCode, said } = await play(confirmed({ tasks }));
    assert.equal(exitCode, 2, said);
    assert.equal(world().sh('cat door loaded count; date -r count +%Y'), 'open\n1\n1\n2020');
  });

  it('reverts all, with the handlers, if the new login fails, also with tags @ci', async () => {
    world().sh('echo 1 >count');
    const first = world().state();
    const tasks = [
      file({ path: world().at('d/f'), content: secret('hunter-1'), mode: '0600' }, { tags: ['door'] }),
      directory({ path: world().at('new/er') }, { tags: ['door'] }),
      counter(world().at('count'), '2', { tags: ['door'] }),
      door('shut'),
    ];
    const { exitCode, said } = await play([...confirmed({ tasks }), later()], { tags: ['door'] });
    assert.equal(exitCode, 2);
    assert.match(said, /the host has reverted the changes: a new login failed\nhere refused the login/);
    assert.deepEqual([world().state(), world().sh('cat ../log')], [first, 'shut\nopen']);
  });

  it('reverts a file that gets a secret in a later task @ci', async () => {
    const first = world().state();
    const path = world().at('d/f');
    const tasks = [
      line({ path, line: 'user' }),
      line({ path, line: secret('hunter-1'), mode: '0600' }),
      door('shut'),
    ];
    assert.match((await play(confirmed({ tasks }))).said, /has reverted the changes: a new login failed/);
    assert.equal(world().state(), first);
  });

  it('keeps the files that others have made below a directory with a new mode', async () => {
    const tasks = [
      directory({ path: world().at('d'), mode: '0711', recurse: true }),
      door('shut', sh`grep -q open ${world().at('door')} || echo mine >${world().at('d/data')}`),
    ];
    const first = world().sh('stat -c %a d d/f');
    await play(confirmed({ tasks }));
    assert.equal(world().sh('stat -c %a d d/f; cat d/data'), `${first}\nmine`);
  });

  it('reverts at once if a task fails @ci', async () => {
    const first = world().state();
    const gone = directory({ path: world().at('d'), state: 'absent', recurse: true });
    const { said } = await play([
      ...confirmed({ tasks: [gone, file({ path: world().at('no/f'), content: '' })] }),
      later(),
    ]);
    assert.match(said, /reverted the changes: they did not all succeed/);
    assert.deepEqual([world().state(), logins.length], [first, 1]);
  });

  it('reports a revert with errors', async () => {
    const { said } = await play(confirmed({ tasks: [door('wide', sh`echo broken >&2; false`)] }));
    assert.match(said, /reverted the changes, with errors: .*\nbroken/);
  });

  it("reports the host's verdict if that has come first", async () => {
    const expire = sh`ln -s reverted "$(echo ${world().store}/confirm-*)/verdict" || :`;
    const { exitCode, said } = await play(confirmed({ tasks: [door('wide', expire)] }));
    assert.equal(exitCode, 2);
    assert.match(said, /reverted the changes: they were not confirmed within 60 s/);
    assert.equal(world().sh('cat door'), 'open');
  });

  it('leaves the revert to the host after an interrupt, and fails other runs until then', async () => {
    const stop = new AbortController();
    const tasks = confirmed({ tasks: [door('wide')] });
    const stopping: typeof connect = (...given) => {
      if (logins.length === 1) stop.abort();
      return connect(...given);
    };
    assert.notEqual((await play(tasks, { connect: stopping, signal: stop.signal })).exitCode, 0);
    assert.match((await play(tasks)).said, /about to revert changes that another run has not confirmed/);
    world().sh(`sed -i '/^ *logger/d' ../store/confirm-*/revert; sh ${world().store}/confirm-*/revert`);
    assert.equal(world().sh('cat ../log; find ../store/confirm-* -name "*.*"'), 'wide\nopen');
  });

  async function leaveTimer(task = door('wide')): Promise<void> {
    const stop = new AbortController();
    const stopping: typeof connect = (...given) => {
      if (logins.length === 1) stop.abort();
      return connect(...given);
    };
    await play(confirmed({ tasks: [task] }), { connect: stopping, signal: stop.signal });
  }

  for (const content of ['repaired', 'wide'])
    it(`warns a later run that wants "${content}" about the pending timer`, async () => {
      await leaveTimer();
      assert.match((await play([door(content)])).said, /a timer will revert .* may overwrite/);
    });

  it('saves the file of a later run before the timer overwrites it', async () => {
    await leaveTimer();
    await play([door('repaired')]);
    assert.equal(
      world().sh(`sh ${world().store}/confirm-*/revert; cat door ../store/trash-*/*$PWD/door`),
      'open\nrepaired',
    );
  });

  it('keeps the mode of a file to which a later run has added a secret @ci', async () => {
    const path = world().at('d/f');
    await leaveTimer(permissions({ path, mode: '0600' }));
    await play([line({ path, line: secret('hunter-1') })]);
    assert.equal(world().sh(`sh ${world().store}/confirm-*/revert; stat -c %a d/f`), '600');
  });

  it('reports a restored link whose old target is missing', async () => {
    const tasks = [
      link({ path: world().at('d/l'), to: '../door' }),
      door('shut', sh`rm -f ${world().at('d/f')}`),
    ];
    assert.match(
      (await play(confirmed({ tasks }))).said,
      /with errors.*old target of the link \S+ is missing/s,
    );
  });

  it('keeps the Git objects of a later branch', async () => {
    const commit = 'git add f; git -c user.name=t -c user.email=t@example.org commit -qm change';
    world().sh(
      `git init -qb main remote; cd remote; echo old >f; ${commit}; git clone -q "$PWD" ../app; echo new >f; ${commit}`,
    );
    await leaveTimer(git({ repo: world().at('remote'), path: world().at('app'), ref: 'main' }));
    world().sh(`git -C app branch later; sh ${world().store}/confirm-*/revert`);
    assert.equal(world().sh('cd app; git show later:f; cat f'), 'new\nold');
  });

  it('replaces a timer whose process has ended', async () => {
    await leaveTimer();
    world().sh('echo $$ | tee ../store/confirm-*/pid');
    const { exitCode, said } = await play(confirmed({ tasks: [door('wider')] }));
    assert.match(said, /were not reverted.*If this run applies a confirmed block, it accepts them/);
    assert.deepEqual([exitCode, world().sh('cat door; find ../store -name "confirm-*"')], [0, 'wider']);
  });

  for (const [title, options, expected] of [
    ['cancels an undo after which the login fails', {}, [2, 'open']],
    ['cancels such an undo also with force', { force: true }, [2, 'open']],
    ['keeps such an undo if the given login works', { login: { user: 'other' } }, [0, 'shut']],
  ] as const)
    it(title, async () => {
      world().sh('echo shut >door');
      await world().change(confirmed({ tasks: [door('open')] }));
      const { exitCode } = await world().undo(options, { connect });
      assert.deepEqual([exitCode, world().sh('tail -n 1 ../log')], expected);
    });

  it('tries the login that it is given', async () => {
    const { exitCode, said } = await play(confirmed({ login: { user: 'other' }, tasks: [door('shut')] }));
    assert.deepEqual([exitCode, logins, world().sh('cat door')], [0, [undefined, 'other'], 'shut'], said);
  });

  it('starts no timer in check mode', async () => {
    assert.equal((await play(confirmed({ tasks: [door('shut')] }), { check: true })).exitCode, 0);
    assert.equal(world().sh('ls ..'), 'root');
  });

  it('refuses what it could not revert', () => {
    const path = world().at('f');
    const notify = { name: 'h', script: sh`:`, oneAtATime: 'h' };
    for (const [given, error] of [
      [{ tasks: [action({ title: 'x', run: sh`:` })] }, /can't revert "x"/],
      [{ tasks: [user({ name: 'ann' })] }, /can't revert "user ann"/],
      [{ tasks: [file({ path, content: '' }, { as: 'ann' })] }, /option as/],
      [{ tasks: [file({ path, content: '' }, { notify })] }, /oneAtATime/],
      [{ tasks: confirmed({ tasks: [] }) }, /another confirmed/],
      [{ tasks: [], within: 0 }, /from 5 to 3600/],
      [{ tasks: [], login: 'ann' as never }, /login of confirmed must be an object/],
      [{} as never, /needs a list/],
    ] as const)
      assert.throws(() => confirmed(given), error);
  });

  describe('is missing', () => {
    const keys = () => directory({ path: world().at('.ssh') });

    it('so the run rolls back and fails if a new login fails after a change of a way in', async () => {
      const { exitCode, said } = await play([keys(), door('shut')]);
      assert.deepEqual([exitCode, world().sh('cat door')], [2, 'open']);
      assert.match(said, /a new login failed after "directory .*\.ssh".* were rolled back\nhere refused/);
    });

    it('and the run is silent if that login works, and tries none after other changes', async () => {
      assert.deepEqual([(await play([keys()])).said, logins.length], ['', 2]);
      assert.deepEqual([(await play([keys(), later()])).said, logins.length], ['', 3]);
    });
  });
});
