import assert from 'node:assert/strict';
import { defineTask, file, pruned, sh, type Task } from '../../../lib/index.ts';
import { unlistedNote } from '../../../lib/report/notes.ts';
import { eachWorld, type Played } from '../../features/undo/world.ts';

describe('the records of a pruned block @ci', () => {
  const world = eachWorld();
  const at = (name: string) => world().at(name);
  const write = (name: string) => file({ path: at(name), content: name });
  const flag = defineTask<{ name: string }, boolean>({
    name: 'flag',
    title: ({ name }) => `flag ${name}`,
    resources: ({ name }) => [{ kind: 'flag', id: name, state: 'set' }],
    fact: ({ name }) => ({ name, script: sh`test -e ${at(name)}`, parse: ({ code }) => code === 0 }),
    diff: (isSet) => (isSet ? [] : [{ what: 'flag' }]),
    apply: ({ name }) => sh`touch ${at(name)}`,
    removal: ({ name }) => ({ script: sh`rm -f ${at(name)}`, exists: (isSet) => isSet }),
  });
  const list = (...tasks: Task[]) => pruned({ name: 'list', tasks });
  const changes = ({ events }: Played) =>
    events.find((event) => event.type === 'recap')?.hosts['here']?.changed;
  const result = ({ events }: Played) => events.find((event) => event.type === 'report')?.text.split(';')[0];

  it('are no change in the recap, in a dry run or in undo @quick', async () => {
    await world().change(list(write('a'), write('b')));
    for (const check of [true, false]) {
      const removal = await world().change(list(write('a')), { check });
      const note = unlistedNote(removal.events.filter((event) => event.type === 'task'));
      assert.deepEqual([changes(removal), note], [1, []]);
    }
    let shown: readonly string[] = [];
    const undone = await world().undo({
      approve: async (hosts) => {
        shown = hosts.flatMap((host) => host.changes.map(({ what }) => what));
        return true;
      },
    });
    assert.deepEqual(
      [result(undone), changes(undone), shown],
      ['here: 1 restored, 0 remaining', 1, [at('b')]],
    );
    // The restored record lets the block remove the file again.
    await world().change(list(write('a')));
    assert.equal(world().sh('ls'), 'a');
  });

  for (const adopt of [false, true])
    it(`end when undo removes their resources, with adopt: ${adopt}`, async () => {
      const block = (...names: string[]) =>
        pruned({ name: 'list', adopt, maxRemoved: 1, tasks: names.map(write) });
      await world().change(block('a'));
      await world().change(block('b', 'c', 'a'));
      const undone = await world().undo();
      assert.deepEqual([result(undone), undone.said], ['here: 2 restored, 0 remaining', '']);
      world().sh('echo by hand >b');
      assert.deepEqual([(await world().change(block('a'))).said, world().sh('cat b')], ['', 'by hand']);
    });

  it('stay with a resource that undo keeps, and keep no other resource', async () => {
    await world().change(list(write('a')));
    await world().change(list(write('b'), write('c'), write('a')));
    world().sh('echo edited >b');
    assert.equal(result(await world().undo()), 'here: 1 restored, 1 remaining');
    await world().change(list(write('a')));
    assert.equal(world().sh('ls'), 'a');
  });

  it('do not hide that undo has covered nothing', async () => {
    await world().change(list(flag({ name: 'a' }), flag({ name: 'b' })));
    await world().change(list(flag({ name: 'a' })));
    const undone = await world().undo();
    assert.deepEqual(
      [undone.exitCode, result(undone)],
      [2, 'here: 0 restored, 0 remaining, 1 not covered by undo'],
    );
  });

  it('are no drift, and undo passes over a run that has only updated them', async () => {
    await world().change(list(write('a'), write('b')));
    const reordered = list(write('b'), write('a'));
    await world().change(reordered, { drift: true });
    const run = await world().change(reordered);
    assert.deepEqual([changes(run), run.id !== ''], [0, true]);
    assert.deepEqual([(await world().undo()).exitCode, world().sh('ls')], [0, '']);
  });
});
