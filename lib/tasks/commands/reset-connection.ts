import { defineTask } from '../../model/define-task.ts';
import type { GivenTaskOptions, Task } from '../../model/task.ts';
import { sh } from '../../util/sh.ts';
import { NO_STATE } from '../support/no-state.ts';

const reset = defineTask<object, null>({
  name: 'reset connection',
  always: true,
  judge: () => ({ hasChanged: false }),
  title: () => 'reset the connection',
  fact: () => NO_STATE,
  diff: () => [{ what: 'run' }],
  apply: () => ({ script: sh`:`, resetsConnection: true }),
});

/**
 * Logs in to the host again, so that later tasks have the user's new groups, limits and environment. The run keeps its lease.
 * @example
 * resetConnection()
 */
export function resetConnection(options: Pick<GivenTaskOptions, 'title' | 'tags'> = {}): Task {
  return reset({}, options);
}
