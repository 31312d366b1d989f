import assert from 'node:assert/strict';
import { withHandlers } from '../../../lib/model/handler.ts';
import type { Task } from '../../../lib/model/task.ts';
import {
  handlersBefore,
  isNotifiedAfter,
  notifyHandlers,
} from '../../../lib/run/converge/pending-handlers.ts';
import { sh } from '../../../lib/util/sh.ts';
import { action, listOf } from '../things.ts';

describe('the pending handlers of a step', () => {
  const task = (name: string, ...handlers: string[]) =>
    action({ name }, { notify: handlers.map((each) => ({ name: each, script: sh`:` })) });
  /** The second task only has the title of a handler. The handlers follow the tasks. */
  const [RELOAD, RESTART] = [4, 5];
  const tasks = () =>
    withHandlers('r', [task('a', 'reload'), task('restart'), task('b', 'reload', 'restart'), task('c')]);
  const without = (...titles: string[]) => listOf(tasks(), ({ title }: Task) => !titles.includes(title));

  const at = (index: number) => without().entries[index] ?? assert.fail(`no task ${index}`);

  it('are due when a task that notifies them changes something', () => {
    const list = without();
    const due = () => list.entries.filter(({ isDue }) => isDue).map(({ index }) => index);
    notifyHandlers(task('x', 'unknown'), list);
    assert.deepEqual(due(), []);
    notifyHandlers(task('b', 'reload', 'restart'), list);
    assert.deepEqual(due(), [RELOAD, RESTART]);
  });

  it('run before a wait only if an earlier task notifies them, also one that the tags exclude', () => {
    const allowed = (wait: number, excluded: string) =>
      handlersBefore(at(wait), without(excluded)).map(({ index }) => index);
    assert.deepEqual(
      [0, 1, 2, 3].map((wait) => allowed(wait, 'a')),
      [[], [RELOAD], [RELOAD], [RELOAD, RESTART]],
    );
    assert.deepEqual(allowed(3, 'reload'), [RESTART]);
  });

  it('can be notified again only by a later task that runs', () => {
    assert.deepEqual(
      [1, 2].map((wait) => isNotifiedAfter(at(wait), at(RELOAD), without())),
      [true, false],
    );
    assert.equal(isNotifiedAfter(at(1), at(RELOAD), without('b')), false);
  });
});
