import { idleTask } from '../../model/idle-task.ts';
import type { GivenTaskOptions, Task } from '../../model/task.ts';
import { checkTaskOptions } from '../../model/task-arguments.ts';

// Skipped by its tags, it runs no handlers. Like Ansible's `meta: flush_handlers`.
/**
 * Runs the notified handlers now, like Ansible's `meta: flush_handlers`.
 * @example
 * flushHandlers()
 */
export function flushHandlers(given: Pick<GivenTaskOptions, 'title' | 'tags'> = {}): Task {
  const { value: options, warnings } = checkTaskOptions(given, 'flushHandlers');
  const task = idleTask('flush handlers', options.title ?? 'flush handlers', options);
  return { ...task, flushesHandlers: true, warnings };
}
