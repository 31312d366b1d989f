import { becomeError } from '../../connection/become/become-error.ts';
import { isRefusal } from '../../connection/shell/frame.ts';
import type { Cut } from '../../host/probe-set.ts';
import { notFoundIn } from '../../model/programs.ts';
import { explainFailure } from '../../model/script-failure.ts';
import { HIDDEN_OUTPUT, withHiddenErrors } from '../../model/secret-output.ts';
import type { Task } from '../../model/task.ts';
import { hasTrait } from '../../model/type-traits.ts';
import { asPlayError, causeOf, failedError as failed, PlayError } from '../../util/errors.ts';
import type { Reply } from '../../util/shell/reply.ts';
import type { Outcome } from './outcome.ts';

/** The default timeout of a task, in seconds. */
export const TASK_SECONDS = 600;

export { failed };

/** The outcome of a task on the controller that has thrown. @throws PlayError `aborted` */
export function failureOf(thrown: unknown, { title }: Task): Outcome {
  const error = asPlayError(thrown, 'failed', { task: title });
  if (error.kind === 'aborted') throw error;
  return { status: 'failed', changes: [], error: new PlayError({ ...error.toTrouble(), kind: 'failed' }) };
}

/** Adds a line to the reason of an error, and advice if it has none. */
export function explained(error: PlayError, line: string, next?: string): PlayError {
  const why = error.why ? `${error.why}\n${line}` : line;
  return new PlayError({ ...error.toTrouble(), why, next: error.next ?? next });
}

/** If the connection was lost during an apply, adds to the error that the result of the change is unknown. */
export function interruptedApply(thrown: unknown, task: Task): unknown {
  if (!(thrown instanceof PlayError) || thrown.kind !== 'unreachable') return thrown;
  return explained(
    thrown,
    `"${task.title}" was being applied; it is unknown whether the change was made, completely or in part`,
    'run the playbook again; it is rejected while a script of this run is still running on the host',
  ).at({ task: task.title });
}

/** Adds the later tasks of an interrupted task group to its error. */
export function withLaterTasks(thrown: unknown, later: readonly Task[]): unknown {
  if (!(thrown instanceof PlayError) || later.length === 0) return thrown;
  // Other errors, such as a busy host, come before the script begins.
  const cause = causeOf(thrown)?.name;
  if (thrown.kind !== 'unreachable' && cause !== 'incomplete' && cause !== 'restarted') return thrown;
  const titles = later.map(({ title }) => `"${title}"`).join(', ');
  return explained(thrown, `these were sent with it, and may have run, too: ${titles}`);
}

/** The error of a script that did not end. */
export function cutShort(how: Cut, { options }: Task, noun: 'change' | 'task'): PlayError {
  if (how === 'died')
    return failed(`the shell that ${noun === 'task' ? 'ran' : 'made'} the ${noun} was killed`);
  return failed(`the ${noun} timed out after ${options.timeLimit ?? TASK_SECONDS} s`, {
    code: 'task-timeout',
    next: 'check what hangs on the host, or give the task a higher timeLimit',
  });
}

/** The error of a call whose script has ended without its answer. */
export function unansweredCall(reply: Reply | string | undefined, task: Task): PlayError {
  if (typeof reply !== 'object') return cutShort(reply === 'died' ? reply : 'timeout', task, 'task');
  return failed(`the task ended with exit code ${reply.code} and no result`, explainFailure(reply));
}

/** @throws PlayError `failed` if the task's `retry.until` rejects the reply */
export function checkUntil({ options, hasSecretOutput }: Task, reply: Reply): void {
  const ask = () => options.retry?.until?.(reply) ?? true;
  const verdict = hasSecretOutput ? withHiddenErrors('retry.until', ask) : ask();
  if (verdict !== true)
    throw failed('the condition of retry.until is false', { why: hasSecretOutput ? HIDDEN_OUTPUT : verdict });
}

/** The error of a script that has ended, if its exit code is not 0. */
export function exitFailure({ code, stderr }: Reply): string | undefined {
  if (code === 0) return undefined;
  const missing = code === 127 && notFoundIn(stderr);
  return `the change failed with exit code ${code}${missing ? `: the host has no ${missing}` : ''}`;
}

/** Adds the pending handlers to an error, and for a check the advice to run them first. */
export function withPending(error: PlayError, handlers: readonly string[], task: Task): PlayError {
  if (handlers.length === 0) return error;
  const names = handlers.join(', ');
  const next = `if the task needs ${names} first, put flushHandlers() before it, or move it to a later step`;
  const line = `pending until the end of the step: ${names}`;
  return explained(error, line, hasTrait(task, 'isCheck') ? next : undefined);
}

/** The error for a probe that did not end. @param seconds the time limit of the probe set */
export function unanswered(cut: Cut | undefined, subject: string, seconds: number, task?: Task): PlayError {
  const how = cut === 'died' ? 'killed the shell on the host' : `timed out after ${seconds} s`;
  const next =
    'if the URL is slow or does not answer, set sha256, or set update: false to keep the existing file';
  const isDownload = cut === 'timeout' && task && hasTrait(task, 'downloadsInProbe');
  return failed(`reading ${subject} ${how}`, isDownload ? { next } : { why: task?.probe.script.toString() });
}

/**
 * Throws if a task's probe has not run, because the host has refused its `as`.
 * @param mayCome whether an earlier task may create the user; the type then decides without an answer
 */
export function refuseWithoutUser(reply: Reply, { probe }: Task, mayCome: boolean): void {
  if (!isRefusal(reply)) return;
  const user = probe.as ?? '';
  const error = becomeError({ user }, reply.stderr || reply.stdout, reply.code);
  const { what, why, next } = error;
  const isMissing = causeOf(error)?.name === 'missing-user';
  if (isMissing && mayCome) return;
  if (isMissing)
    throw failed(`the host has no user ${user}: add user({ name: '${user}' }) before it`, { why });
  throw failed(`the task can't run as ${user}: ${what}`, { why, next });
}
