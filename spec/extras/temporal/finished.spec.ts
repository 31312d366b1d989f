import assert from 'node:assert/strict';
import type { Attempt, Checkpoint } from '../../../lib/extras/temporal/worker/attempt.ts';
import { Finished } from '../../../lib/extras/temporal/worker/finished.ts';
import { atMostOnce } from '../../../lib/extras/temporal/worker/once.ts';
import { action, file, sh, type Task } from '../../../lib/index.ts';

const [remove, create] = [file({ path: '/a', state: 'absent' }), file({ path: '/b', content: '' })];
const dump = action({ title: 'dump', run: sh`:` });

/** One attempt of a step whose tasks all need a change. @param lostAt its worker is killed when it has sent that change */
async function attempted(
  left: Checkpoint,
  tasks: readonly Task[],
  lostAt?: Task,
  status: 'ok' | 'changed' = 'changed',
) {
  const checkpoint = structuredClone(left);
  let stored = left;
  const save = async () => {
    stored = structuredClone(checkpoint);
    return true;
  };
  const attempt = {
    checkpoint,
    save,
    fence: async () => {},
    number: 1,
  } as unknown as Attempt;
  const finished = new Finished(attempt);
  const place = { play: 'p', role: 'r', host: 'h', branch: '' };
  const step = finished.around(place, atMostOnce(attempt, false, async () => undefined)(place), tasks);
  const [sent, shown]: [string[], string[]] = [[], []];
  for (const task of tasks) {
    const work = async () => {
      if (status === 'ok') return { status, changes: [] };
      step.applying?.(task);
      await finished.beforeChange();
      sent.push(task.title);
      return { status, changes: [] };
    };
    shown.push((await step.task(task, work)).status);
    if (task === lostAt) break;
  }
  return { stored, sent, shown };
}

describe('the next attempt of a part on Temporal @ci', () => {
  const first: Checkpoint = { version: 1, outcomes: {}, signals: 0, bytes: 0 };

  it('checks only the task that was running, and reports the changes of the lost worker', async () => {
    const { stored } = await attempted(first, [remove, dump, create], create);
    assert.deepEqual((await attempted(stored, [remove, dump, create])).sent, [create.title]);
    const { shown } = await attempted(stored, [remove, dump, create], undefined, 'ok');
    assert.deepEqual(shown, ['changed', 'changed', 'changed']);
  });

  it('keeps to the first tasks of a step whose facts have changed', async () => {
    const { stored } = await attempted(first, [dump, create], create);
    const { sent, shown } = await attempted(stored, [remove, dump, create]);
    assert.deepEqual([sent, shown], [[create.title], ['skipped', 'changed', 'changed']]);
    const early = (await attempted(first, [create, dump], create)).stored;
    assert.deepEqual((await attempted(early, [dump])).sent, [dump.title]);
    await assert.rejects(attempted(early, []), /its outcome is unknown: .* other tasks/);
  });

  it('fails the host if another task has replaced the task that was running', async () => {
    const { stored } = await attempted(first, [create], create);
    await assert.rejects(attempted(stored, [remove]), /its outcome is unknown: .* other tasks/);
  });

  it('fails the host if changes were on trial, but not after their verdict', async () => {
    const confirmed = { of: { within: 60, login: undefined }, part: 'task' as const };
    const tried = { ...create, confirmed };
    const decision = { ...remove, type: 'confirm', confirmed: { ...confirmed, part: 'decide' as const } };
    const tasks = [tried, decision, dump];
    const { stored } = await attempted(first, tasks, tried);
    await assert.rejects(attempted(stored, tasks), /its outcome is unknown: .* within confirmed/);
    assert.deepEqual((await attempted((await attempted(first, tasks)).stored, tasks)).sent, []);
  });

  it('continues after a worker of b3a84e82, but changes nothing that precedes its action', async () => {
    const { finished: _, ...earlier } = (await attempted(first, [remove, dump, create], create)).stored;
    await assert.rejects(attempted(earlier, [remove, dump, create]), /its outcome is unknown/);
    assert.deepEqual((await attempted(earlier, [dump, create])).sent, [create.title]);
  });
});
