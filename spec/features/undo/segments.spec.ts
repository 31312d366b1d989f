import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import {
  action,
  confirmed,
  file,
  line,
  PlayError,
  pruned,
  type RunOptions,
  type Script,
  sh,
  type Task,
} from '../../../lib/index.ts';
import { SimulatedStep, writing } from './simulated-step.ts';
import { eachWorld, rewriting } from './world.ts';

describe('the records of a change sequence with several segments @ci', () => {
  const world = eachWorld();
  beforeEach(() => void world().sh('mkdir .ssh; printf old | tee .ssh/door .ssh/a .ssh/c a c'));
  const connect: RunOptions['connect'] & object = async () => {
    if (readFileSync(world().at('.ssh/door'), 'utf8') === 'shut')
      throw new PlayError({ kind: 'unreachable', code: 'login-refused', what: 'here refused the login' });
    return rewriting(world(), [['/etc/passwd /etc/shadow', '/dev/null']]);
  };
  const play = (tasks: readonly Task[]) => world().play(tasks, { connect });
  /** Each file has its own handler, which logs the content that it finds. */
  const put = (name: string, content = 'new') =>
    file(
      { path: world().at(name), content },
      { notify: { name, script: sh`echo ${name}="$(cat ${world().at(name)})" >>${world().top}/log` } },
    );
  /** Its effects are not declared, so it has a segment of its own. */
  const script = (run: Script = sh`:`) => action({ title: 'script', run });
  const takeLog = () => world().sh('touch ../log; xargs <../log; rm ../log');

  it('let undo restore each segment', async () => {
    const first = world().state();
    const { roundTrips } = await play([put('a'), script(), put('b'), script(), put('c')]);
    assert.deepEqual([takeLog(), roundTrips], ['a=new b=new c=new', 4]);
    assert.equal(world().sh('cat ../store/*/index | wc -l'), '5');
    await world().undo();
    assert.deepEqual([world().state(), takeLog()], [first, 'a=old b= c=old']);
  });

  it('have nothing of the segments after a failure', async () => {
    const first = world().state();
    assert.equal((await play([put('a'), script(sh`false`), put('c')])).exitCode, 2);
    assert.equal(world().sh('cat ../store/*/index | wc -l'), '2');
    takeLog();
    await world().undo();
    assert.deepEqual([world().state(), takeLog()], [first, 'a=old']);
  });

  it('have the state that a segment has really found', async () => {
    await play([put('a'), script(sh`printf other >${world().at('c')}`), put('c'), script(), put('b')]);
    assert.equal(world().sh('cat a b c'), 'newnewnew');
    await world().undo();
    assert.equal(world().sh('cat a c; ls'), 'oldothera\nc');
  });

  it('let the test of the login restore each segment, and run their handlers', async () => {
    const first = world().state();
    const { said } = await play([script(), put('.ssh/a'), script(), put('.ssh/b'), put('.ssh/door', 'shut')]);
    assert.match(said, /were rolled back/);
    assert.doesNotMatch(said, /No such file|not found/);
    assert.equal(world().state(), first);
    assert.match(takeLog(), / \.ssh\/a=old \.ssh\/b= \.ssh\/door=old$/);
  });

  it('let it run no handler of a segment that was not reached', async () => {
    const first = world().state();
    const { said } = await play([put('.ssh/door', 'shut'), script(sh`false`), put('.ssh/c')]);
    assert.match(said, /after "file \S+door"(?:,| and) "script"; the changes to the login were rolled back/);
    assert.equal(world().state(), first);
    assert.doesNotMatch(takeLog(), /\/c=/);
  });

  it('let it restore the changes that follow an ended sequence', async () => {
    const { said } = await play([
      script(sh`printf other >${world().at('.ssh/c')}`),
      put('.ssh/c'),
      script(),
      put('.ssh/door', 'shut'),
    ]);
    assert.match(said, /were rolled back/);
    assert.equal(world().sh('cat .ssh/c .ssh/door; ls ../store | grep login || :'), 'otherold');
  });

  it('let confirmed revert all its changes, and none before it', async () => {
    const tasks = [put('a'), put('b'), put('a2'), put('.ssh/door', 'shut')];
    const { said } = await play([put('c'), ...confirmed({ within: 20, tasks })]);
    assert.match(said, /the host has reverted the changes: a new login failed/);
    assert.equal(world().sh('cat a c .ssh/door; ls'), 'oldnewolda\nc');
  });

  it('include what pruned records for edits that share a write', async () => {
    const tasks = ['x', 'y', 'z'].map((text) => line({ path: world().at('a'), line: text }));
    await world().change(pruned({ name: 'lines', tasks }));
    const created = () => world().sh('find .. -name "*.created" ! -path "../store/*" | wc -l');
    assert.equal(created(), '3');
    await world().undo();
    assert.deepEqual([world().sh('cat a'), created()], ['old', '0']);
  });

  it('do not grow with the number of earlier segments', () => {
    const step = new SimulatedStep({ guardsLogins: true });
    const sizes = Array.from({ length: 20 }, (_, i) => {
      const notify = { name: `h${i + 10}`, script: sh`load ${i + 10}` };
      const { recording } = step.apply(writing(`/etc/sudoers.d/${i + 10}`, { notify }));
      return `${recording?.before}${recording?.after}`.length;
    });
    assert.equal(sizes[19], sizes[1]);
    assert.ok((sizes[1] ?? 0) < 3000, `${sizes[1]} bytes`);
  });
});
