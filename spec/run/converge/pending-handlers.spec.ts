import assert from 'node:assert/strict';
import { withHandlers } from '../../../lib/model/handler.ts';
import type { Task } from '../../../lib/model/task.ts';
import { PendingHandlers } from '../../../lib/run/converge/pending-handlers.ts';
import { sh } from '../../../lib/util/sh.ts';
import { action } from '../things.ts';

describe('the pending handlers of a step', () => {
  const task = (name: string, ...handlers: string[]) =>
    action({ name }, { notify: handlers.map((each) => ({ name: each, script: sh`:` })) });
  /** The second task only has the title of a handler. The handlers follow the tasks. */
  const [RELOAD, RESTART] = [4, 5];
  const tasks = () =>
    withHandlers('r', [task('a', 'reload'), task('restart'), task('b', 'reload', 'restart'), task('c')]);
  const without = (...titles: string[]) =>
    new PendingHandlers(tasks(), ({ title }: Task) => !titles.includes(title));

  it('are due from a change until they have run', () => {
    const pending = without();
    const due = () => [-1, 0, 1, 2, 3, RELOAD, RESTART].filter((place) => pending.isDue(place));
    pending.notifiedBy(task('x', 'unknown'));
    assert.deepEqual(due(), []);
    pending.notifiedBy(task('b', 'reload', 'restart'));
    assert.deepEqual(due(), [RELOAD, RESTART]);
    pending.ran(RELOAD);
    assert.deepEqual([due(), pending.hasRun(RELOAD), pending.hasRun(RESTART)], [[RESTART], true, false]);
  });

  it('run before a wait only if an earlier task notifies them, also one that the tags exclude', () => {
    assert.deepEqual(
      [0, 1, 2, 3].map((wait) => without('a').before(wait)),
      [[], [RELOAD], [RELOAD], [RELOAD, RESTART]],
    );
    assert.deepEqual(without('reload').before(3), [RESTART]);
  });

  it('can be notified again only by a later task that runs', () => {
    assert.deepEqual(
      [1, 2].map((wait) => without().isNotifiedAfter(wait, RELOAD)),
      [true, false],
    );
    assert.equal(without('b').isNotifiedAfter(1, RELOAD), false);
  });
});
