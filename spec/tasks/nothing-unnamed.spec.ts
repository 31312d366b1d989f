import assert from 'node:assert/strict';
import { archive, directory, file, line, type Task } from '../../lib/index.ts';
import { describeChange } from '../../lib/run/converge/outcome.ts';
import { eachWorld } from '../features/undo/world.ts';
import { runHere, statuses } from '../support/local-contract.ts';

describe('a task on a whole directory', () => {
  const world = eachWorld();
  const told = async (task: Task, check: boolean) =>
    (await runHere([task], { check })).tasks[0]?.changes.slice(1).map(describeChange);
  const unpack = (name: string) =>
    archive({ source: { path: world().at(`${name}.tar`) }, to: world().at('app') });

  it('names the contents whose mode it changes, and those that it removes', async () => {
    world().sh('mkdir -m 700 d d/e; touch d/right "d/e/a b"; chmod 600 d/right; chmod 644 d/e/*');
    const path = world().at('d');
    for (const check of [true, false])
      assert.deepEqual(await told(directory({ path, mode: 'go=', recurse: true }), check), [
        'contents e/a b → mode go=',
      ]);
    world().sh('cd d; touch $(seq -f z%g 10 39)');
    for (const check of [true, false]) {
      const all = (await told(directory({ path, state: 'absent', recurse: true }), check)) ?? [];
      assert.deepEqual([all[1], all[25]], ['contents e/a b → removed', 'contents and 8 more → removed']);
    }
  });

  it('leaves it open in check mode whether a file in an archive must go', async () => {
    world().sh('touch f; tar -cf one.tar f');
    const gone = (name: string) => file({ path: world().at(name), state: 'absent' });
    const tasks = [unpack('one'), gone('app/f'), gone('apple')];
    const checked = await runHere(tasks, { check: true });
    assert.deepEqual(
      checked.tasks.map(({ status, dependsOn }) => dependsOn?.join() ?? status),
      ['would change', tasks[0]?.title, 'ok'],
    );
    assert.deepEqual(await statuses(tasks), ['changed', 'changed', 'ok']);
  });

  it('needs no force for the files in an archive that other tasks write again', async () => {
    world().sh('echo 1 >f; tar -cf one.tar f; echo 22 >f; tar -cf two.tar f');
    const own = [
      line({ path: world().at('app/f'), line: 'x' }),
      file({ path: world().at('app/g'), content: 'y' }),
    ];
    for (const name of ['one', 'two'])
      assert.deepEqual(await statuses([unpack(name), ...own]), ['changed', 'changed', 'changed']);
    assert.equal(world().sh('cat app/f app/g'), '22\nx\ny');
  });
});
