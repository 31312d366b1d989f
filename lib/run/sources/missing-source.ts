// A missing source stops the run, unless an earlier task may create it. Some earlier tasks are known only during the run.
import type { Task } from '../../model/task.ts';
import type { PlayError } from '../../util/errors.ts';
import { perRun } from '../../util/run-scope.ts';

const reportedErrors = perRun(() => new Set<string>());

/**
 * Warns, once per run, about a source that only an earlier task could create.
 * @param script the title of a script on the controller; otherwise the task is not known yet
 */
export function warnOfMissingSource(error: PlayError, warn: (text: string) => void, script?: string): void {
  if (reportedErrors().has(error.what)) return;
  reportedErrors().add(error.what);
  warn(
    script === undefined
      ? `${error.what}. Only earlier tasks that are not known yet may create the source. Correct the path, or create the source with a task that has on: 'localhost' and depends on no fact or result`
      : `${error.what}. The run continues, because "${script}" runs on the controller and may create the source. Correct the path, or declare the build as a command whose creates is the source's absolute path`,
  );
}

/** Whether the playbook says what happens if this task fails, so that the task's own turn decides. */
export function hasFailureHandling({ options, blocks = [] }: Task, tasks: readonly Task[]): boolean {
  if (options.ignoreFailure || options.retry) return true;
  const isOwnRescue = (other: Task) =>
    other.blocks?.some(({ block, part }) => part === 'rescue' && blocks.some((own) => own.block === block));
  return blocks.length > 0 && tasks.some(isOwnRescue);
}
