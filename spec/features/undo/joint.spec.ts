import assert from 'node:assert/strict';
import { file, sh } from '../../../lib/index.ts';
import { eachWorld, itWithBusyBox, type Played, rewriting, withBusyBox } from './world.ts';

describe('many adjacent file tasks @full', () => {
  const world = eachWorld();
  const NAMES = ['a', 'b', "it's *", '-d', 'sub/e', 'sub/f', 'g', 'h', 'i'];
  const tasks = () =>
    NAMES.map((name, i) =>
      file(
        { path: world().at(name), content: `${name} '%s\\n`, ...(i === 3 && { mode: '0600' }) },
        i === 7 ? { notify: { name: 'h', script: sh`echo ran >>${world().top}/log` } } : {},
      ),
    );
  const statuses = ({ events }: Played) =>
    events.flatMap((event) => (event.type === 'task' ? event.status : []));
  const isJoint = ({ events }: Played) =>
    events.some((event) => event.type === 'script' && event.script.includes('stage0=') && event.code === 0);

  for (const [what, history, isOne] of [
    ['new and old files', 'echo old >b; chmod 0640 b; echo old >sub/f; chmod 0755 sub/f', true],
    ['a link', 'echo old >target; ln -s target g', false],
    ['a hard link', 'echo old >g; ln g other', false],
  ] as const)
    it(`leave the same as one by one, with ${what}, and go back${what === 'new and old files' ? ' @ci' : ''}`, async () => {
      world().sh(`mkdir sub; ${history}`);
      const first = world().state();
      const played = await world().change(tasks(), { scripts: true });
      const joint = world().state();
      assert.deepEqual([isJoint(played), new Set(statuses(played))], [isOne, new Set(['changed'])]);
      assert.equal(world().sh('cat ../log'), 'ran');
      await world().undo();
      assert.equal(world().state(), first);
      await world().change(tasks(), { confirm: async () => true });
      assert.equal(world().state(), joint);
    });

  itWithBusyBox('work with BusyBox', async () => {
    world().sh('mkdir sub');
    const played = await world().change(tasks(), {
      scripts: true,
      connect: async () => withBusyBox(world()),
    });
    assert.ok(isJoint(played));
    assert.equal(world().sh('cat ./-d; stat -c " %a" ./-d; find . -name "*ts-play*"'), "-d '%s\\n 600");
  });

  it('still validate each file', async () => {
    world().sh('mkdir sub');
    const invalid = file({ path: world().at('z'), content: '', validate: () => sh`false` });
    assert.equal((await world().play([...tasks(), invalid])).exitCode, 2);
    assert.equal(world().sh('ls z 2>/dev/null || :'), '');
  });

  it('put no file in place that was written short', async () => {
    world().sh('mkdir sub');
    const short = `printf() { case $* in %s?g?*) ;; *) command printf "$@" ;; esac; }; umask 022; cd /\n`;
    await world().play(tasks(), { connect: async () => rewriting(world(), [['umask 022; cd /\n', short]]) });
    assert.equal(world().sh('find . -type f -empty; ls sub/f'), 'sub/f');
  });

  it('stop at the first one that fails, and leave nothing of the later ones', async () => {
    world().sh('mkdir sub');
    const refusing = `mv() { case $* in */sub/f) echo refused >&2; false ;; *) command mv "$@" ;; esac; }; umask 022; cd /\n`;
    const played = await world().play(tasks(), {
      connect: async () => rewriting(world(), [['umask 022; cd /\n', refusing]]),
    });
    assert.equal(statuses(played).join(' '), `${'changed '.repeat(5)}failed${' skipped'.repeat(4)}`);
    assert.equal(
      world().sh('find . -mindepth 1 | LC_ALL=C sort | tr "\\n" ,'),
      "./-d,./a,./b,./it's *,./sub,./sub/e,",
    );
  });
});
