import { checkTaskOptions } from '../../model/arguments/task-arguments.ts';
import type { Task, TaskOptions } from '../../model/task.ts';
import { sh } from '../../util/sh.ts';

// Skipped by its tags, it runs no handlers. Like Ansible's `meta: flush_handlers`.
/**
 * Runs the notified handlers now, like Ansible's `meta: flush_handlers`.
 * @example
 * flushHandlers()
 */
export function flushHandlers(given: Pick<TaskOptions, 'title' | 'tags'> = {}): Task {
  const { value: options, warnings } = checkTaskOptions(given, 'flushHandlers');
  return {
    type: 'flush handlers',
    flushesHandlers: true,
    title: options.title ?? 'flush handlers',
    always: false,
    options,
    warnings,
    claims: {},
    probe: { script: sh`:` },
    assess: () => ({ state: undefined, changes: [], apply: () => ({ script: sh`:` }) }),
  };
}
