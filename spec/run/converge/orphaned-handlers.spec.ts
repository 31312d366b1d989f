import assert from 'node:assert/strict';
import { listHandlers, resolveHandlers } from '../../../lib/adhoc/pending-handlers.ts';
import { command, fail, file, restart, type Script, secret, sh, type Task } from '../../../lib/index.ts';
import { handlerTask, notifierIds } from '../../../lib/model/handler.ts';
import { eachWorld } from '../../features/undo/world.ts';

describe('an orphaned handler', () => {
  const world = eachWorld();
  const write = (name: string, more: Script = sh`:`) =>
    file(
      { path: world().at('conf'), content: '' },
      { notify: { name, script: sh`${more}; cd ${world().root}; test -e ready; touch ran` } },
    );
  const other = () => file({ path: world().at('other'), state: 'absent' });
  const play = (tasks: readonly Task[], options = {}) =>
    world().play(tasks, { playbookName: 'site.ts', ...options });
  const drift = async (tasks: readonly Task[], options = {}) =>
    (await play(tasks, { drift: true, ...options })).exitCode;
  const resolve = async (verb: 'run' | 'drop', name = 'load') =>
    (await world().run(resolveHandlers('all', verb, name))).exitCode;

  it('is drift if it was renamed or has lost its task, but not for another playbook', async () => {
    await play([write('load')]);
    assert.deepEqual(
      [
        await drift([write('renamed')]),
        await drift([other()]),
        await drift([other()], { playbookName: 'db.ts' }),
      ],
      [2, 2, 0],
    );
    assert.match((await play([other()])).said, /"load" .* no task notifies it/);
    assert.doesNotMatch((await play([fail('early')])).said, /pending/);
  });

  it('is listed, and stays pending until its stored script succeeds', async () => {
    await play([write('load')]);
    const { events } = await world().run(listHandlers('all'));
    const [, id = ''] = /"line":"(\w+) load \(role tasks\)"/.exec(JSON.stringify(events)) ?? [];
    assert.deepEqual(
      [await resolve('run', id), await resolve('drop', 'another'), await drift([other()])],
      [2, 0, 2],
    );
    world().sh('touch ready');
    assert.deepEqual([await resolve('run'), world().sh('ls ran'), await drift([other()])], [0, 'ran', 0]);
  });

  it('can only be dropped if its script has a secret', async () => {
    await play([write('load', sh`: ${secret('hunter-2')}`)]);
    world().sh('touch ready');
    assert.deepEqual(
      [await resolve('run'), await resolve('drop'), world().sh('ls . ../owed | xargs')],
      [2, 0, '.: conf ready ../owed:'],
    );
  });

  it('does not result from an upgrade: the markers of 0.2.3 have these hashes', () => {
    const task = command({ run: sh`a`, unless: sh`b`, creates: '/c' });
    assert.deepEqual(
      [handlerTask('r', restart('app')).markerPrefix, notifierIds('r', 'h', '', task)[0]],
      ['r--restart%20app@2.d5eb4af1a1198fa8.', '4f5ec00b2e460a20'],
    );
  });
});
