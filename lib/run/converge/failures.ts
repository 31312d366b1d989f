import { becomeError } from '../../host/become/become-error.ts';
import type { Cut } from '../../host/look.ts';
import { isRefusal } from '../../host/shell/frame.ts';
import type { Reply } from '../../model/fact.ts';
import { notFoundIn } from '../../model/programs.ts';
import type { Task } from '../../model/task.ts';
import { PlayError } from '../../util/errors.ts';

/** The error of a failed task. */
export function failed(
  what: string,
  rest: { why?: string | undefined; next?: string | undefined },
): PlayError {
  return new PlayError({ kind: 'failed', what, ...rest });
}

/** If the connection was lost during an apply, adds to the error that the result of the change is unknown. */
export function interruptedApply(thrown: unknown, task: Task): unknown {
  if (!(thrown instanceof PlayError) || thrown.kind !== 'unreachable') return thrown;
  const unknown = `"${task.title}" was being applied; it is unknown whether the change was made, completely or in part`;
  const why = thrown.why === undefined ? unknown : `${thrown.why}\n${unknown}`;
  return new PlayError({
    ...thrown.toTrouble(),
    why,
    next:
      thrown.next ??
      'run the playbook again; it is refused while a script of this run is still running on the host',
  }).at({ task: task.title });
}

/** The error of a script that has ended, if its exit code is not 0. */
export function exitFailure({ code, stderr }: Reply): string | undefined {
  if (code === 0) return undefined;
  const missing = code === 127 && notFoundIn(stderr);
  return `the change failed with exit code ${code}${missing ? `: the host has no ${missing}` : ''}`;
}

/** The last lines that a failed script printed: from stderr, or from stdout if stderr is empty. */
export function lastLines({ stdout, stderr }: Reply): string {
  const text = stderr.trim() || stdout.trim() || 'the script printed nothing';
  return text.split('\n').slice(-15).join('\n');
}

/** Adds the pending handlers to an error, because the task may need them. */
export function withPending(error: PlayError, handlers: readonly string[]): PlayError {
  if (handlers.length === 0) return error;
  const names = handlers.join(', ');
  const pending = `pending until the end of the step: ${names}`;
  return new PlayError({
    ...error.toTrouble(),
    why: error.why === undefined ? pending : `${error.why}\n${pending}`,
    next:
      error.next ??
      `if the task needs ${names} first, put flushHandlers() before it, or move it to a later step`,
  });
}

/** The error for a probe that did not end. @param seconds the time limit of the look */
export function unanswered(answer: Cut | undefined, task: Task, seconds: number): PlayError {
  const how =
    answer === 'died'
      ? 'reading the state killed the shell on the host'
      : `reading the state timed out after ${seconds} s`;
  return failed(how, { why: task.probe.script.toString() });
}

/**
 * Throws if a task's probe has not run, because the host has refused its `as`.
 * @param mayCome whether an earlier task may create the user; the type then decides without an answer
 */
export function refuseWithoutUser(reply: Reply, { probe }: Task, mayCome: boolean): void {
  if (!isRefusal(reply)) return;
  const user = probe.as ?? '';
  const { what, why, next } = becomeError({ user }, reply.stderr || reply.stdout, reply.code);
  const isMissing = what.endsWith('does not exist');
  if (isMissing && mayCome) return;
  if (isMissing)
    throw failed(`the host has no user ${user}: add user({ name: '${user}' }) before it`, { why });
  throw failed(`the task can't run as ${user}: ${what}`, { why, next });
}
