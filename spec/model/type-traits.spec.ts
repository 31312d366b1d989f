import assert from 'node:assert/strict';
import { command, defineTask, sh, type Task } from '../../lib/index.ts';
import { isRepeatable } from '../../lib/model/resources/reversible.ts';
import { hasTrait } from '../../lib/model/type-traits.ts';
import { eachWorld } from '../features/undo/world.ts';

function custom(name: string, options = {}): Task {
  return defineTask<object, null>({
    name,
    always: true,
    title: () => `own ${name}`,
    fact: () => ({ name, script: sh`:`, parse: () => null }),
    diff: () => [{ what: 'run' }],
    apply: () => sh`:`,
  })({}, options);
}

describe('the traits of task types', () => {
  const world = eachWorld();

  it('are not given to a custom type with the name of a built-in type', () => {
    assert.equal(isRepeatable(command({ run: sh`:`, failedWhen: false })), true);
    assert.equal(isRepeatable(custom('command')), false);
    assert.equal(hasTrait({ ...custom('file') }, 'writesFile'), false);
    assert.equal(hasTrait(custom('line'), 'writesLine'), false);
    assert.equal(hasTrait(custom('archive'), 'unpacks'), false);
  });

  it('stay with a copy of a built-in task, and with a task that is given the name on purpose', () => {
    const copy = { ...command({ run: sh`:`, failedWhen: false }), title: 'wrapped' };
    for (const task of [
      copy,
      Object.fromEntries(Object.entries(copy)),
      { ...custom('own'), type: 'command' },
    ])
      assert.equal(isRepeatable(task as Task), true);
  });

  it('let the tags exclude a custom type named handler', async () => {
    const { events } = await world().play([custom('handler', { tags: ['never'] }), custom('other')]);
    const changed = events.flatMap((event) =>
      event.type === 'task' && event.status === 'changed' ? event.task : [],
    );
    assert.deepEqual(changed, ['own other']);
  });
});
