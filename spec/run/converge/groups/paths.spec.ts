import assert from 'node:assert/strict';
import {
  directory,
  file,
  line,
  link,
  permissions,
  pruned,
  sh,
  type Task,
  touch,
} from '../../../../lib/index.ts';
import {
  eachWorld,
  itWithBusyBox,
  type Played,
  rewriting,
  withBusyBox,
} from '../../../features/undo/world.ts';

describe('adjacent tasks for paths @ci', () => {
  const world = eachWorld();
  const at = (name: string) => world().at(name);
  const times = (count: number, make: (i: number) => Task | readonly Task[]) =>
    Array.from({ length: count }, (_, i) => make(i)).flat();
  const told = ({ events }: Played) =>
    events.flatMap((event) => (event.type === 'task' ? event.status : [])).join(' ');
  /** Replaces programs of the host with shell functions. */
  const defining = (code: string) => ({
    connect: async () => rewriting(world(), [['umask 022; cd /\n', `${code}; umask 022; cd /\n`]]),
  });
  const site = (i: number, options = {}) => [
    directory({ path: at(`it's ${i}`), mode: '2750' }, options),
    directory({ path: at(`it's ${i}/-sub`) }, options),
    file({ path: at(`it's ${i}/-sub/conf`), content: `${i}\n`, mode: '0600' }, options),
    touch({ path: at(`it's ${i}/log`) }, options),
    link({ path: at(`it's ${i}/current`), to: '-sub' }, options),
    line({ path: at(`it's ${i}/list`), line: 'a', create: true }, options),
  ];

  it('fill new directories in one round trip, as they would one by one, and undo removes all', async () => {
    const empty = world().state();
    const played = await world().change(times(3, site), { scripts: true });
    const state = world().state();
    assert.match(told(played), /^(?:changed ?){18}$/);
    assert.equal(played.roundTrips, 2);
    assert.ok(played.events.some((e) => e.type === 'script' && e.script.includes('stage0=') && e.code === 0));
    assert.equal((await world().undo()).exitCode, 0);
    assert.equal(world().state(), empty);
    await world().change(
      times(3, (i) => site(i, { timeLimit: 600 })),
      { undo: false },
    );
    assert.equal(world().state(), state);
  });

  itWithBusyBox('fill new directories with BusyBox', async () => {
    const played = await world().change(times(3, site), { connect: async () => withBusyBox(world()) });
    assert.equal(played.roundTrips, 2);
  });

  it('stop at the one that fails, and leave nothing of the later ones', async () => {
    const played = await world().play(
      times(2, site),
      defining('mv() { case $* in */conf*) false ;; *) command mv "$@" ;; esac; }'),
    );
    assert.equal(told(played), `changed changed failed${' skipped'.repeat(9)}`);
    assert.equal(world().sh('find . -mindepth 1'), "./it's 0\n./it's 0/-sub");
  });

  it('are undone separately from a directory that has to stay', async () => {
    await world().change([directory({ path: at('d') }), file({ path: at('d/f'), content: 'x' })]);
    world().sh('touch d/other');
    await world().undo();
    assert.equal(world().sh('ls d'), 'other');
  });

  it('record the old file below a link that an earlier one has created', async () => {
    world().sh('mkdir real; echo old >real/f');
    const before = world().state();
    await world().change([
      link({ path: at('current'), to: 'real' }),
      ...['new', 'f'].map((name) => file({ path: at(`current/${name}`), content: 'new\n' })),
    ]);
    assert.equal(world().sh('cat real/f real/new'), 'new\nnew');
    await world().undo();
    assert.equal(world().state(), before);
  });

  it('follow a task for the same path', async () => {
    const played = await world().change(
      times(2, (i) => [
        touch({ path: at(`f${i}`) }),
        line({ path: at(`f${i}`), line: 'a' }),
        permissions({ path: at(`f${i}`), mode: 'go=' }),
      ]),
    );
    assert.deepEqual([played.roundTrips, world().sh('cat f1; stat -c %a f1')], [2, 'a\n600']);
  });

  it('do not create a file that lacks the mode of an earlier task', async () => {
    const played = await world().play([
      touch({ path: at('first') }),
      line({ path: at('f'), line: 'a', state: 'absent', mode: '0600' }),
      line({ path: at('f'), line: 'b', create: true }),
    ]);
    assert.match(played.said, /would get its mode from the earlier task/);
    assert.equal(world().sh('ls'), 'first');
  });

  it('report no change of permissions that an earlier one has made through another name', async () => {
    world().sh('touch f0 f1 f2 f3 f4 f5; ln f2 f6');
    const played = await world().change(times(7, (i) => permissions({ path: at(`f${i}`), mode: '0600' })));
    assert.equal(told(played), `${'changed '.repeat(6)}ok`);
  });

  it('are removed together when they leave a pruned block, and undo restores them', async () => {
    const tasks = times(4, (i) => [
      directory({ path: at(`d${i}`) }),
      file({ path: at(`d${i}/f`), content: 'x' }),
    ]);
    await world().change(pruned({ name: 'all', tasks }));
    const full = world().state();
    const played = await world().change(pruned({ name: 'all', maxRemoved: 10, tasks: tasks.slice(0, 1) }));
    assert.equal(world().sh('find . -mindepth 1'), './d0');
    assert.equal(played.roundTrips, 5);
    await world().undo();
    assert.equal(world().state(), full);
  });

  describe('that edit several files', () => {
    const edits = (count = 5) =>
      times(count, (i) =>
        ['old', 'a', `b${i}`].map((text) =>
          line(
            { path: at(`f${i}`), line: text, create: true },
            { notify: { name: text, script: sh`echo ${text} >>${`${world().top}/log`}` } },
          ),
        ),
      );
    beforeEach(() => void world().sh('for i in 0 1 2 3; do echo old >f$i; done'));

    it('share one script, notify for their own changes, and are undone', async () => {
      world().sh('printf "a\\nb2\\n" >>f2');
      const before = world().state();
      const played = await world().change(edits());
      assert.match(told(played), /^(?:ok changed changed ){2}ok ok ok ok (?:changed ){5}/);
      assert.equal(world().sh('cat f3 f4 ../log | xargs'), 'old a b3 old a b4 old a b0 b1 b3 b4');
      assert.equal(played.roundTrips, 4);
      await world().undo();
      assert.equal(world().state(), before);
    });

    it('stop at a file that can not be written', async () => {
      const played = await world().play(
        edits(),
        defining('mv() { case $* in */f2) false ;; *) command mv "$@" ;; esac; }'),
      );
      assert.match(told(played), /^(?:ok changed changed ){2}ok failed skipped/);
      assert.equal(world().sh('ls -A | xargs; cat f2 f3'), 'f0 f1 f2 f3\nold\nold');
    });

    it('keep the edits of both names of one file', async () => {
      world().sh('ln -s . alias');
      await world().change([...edits(4), line({ path: at('alias/f1'), line: 'c' })]);
      assert.equal(world().sh('xargs <f1'), 'old a b1 c');
    });

    it('keep what another program writes meanwhile', async () => {
      const writer = `mv() { case $* in */f1) sleep 0.02; echo other >>${at('f2')} ;; esac; command mv "$@"; }`;
      await world().change(edits(), defining(writer));
      assert.equal(world().sh('xargs <f2'), 'old other a b2');
    });
  });
});
