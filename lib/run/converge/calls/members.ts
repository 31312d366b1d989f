import { isDeepStrictEqual } from 'node:util';
import type { Cut } from '../../../host/look.ts';
import type { Call, CallMode } from '../../../model/call.ts';
import type { Reply } from '../../../model/fact.ts';
import type { Change, Task } from '../../../model/task.ts';
import type { PlayError } from '../../../util/errors.ts';
import type { Script } from '../../../util/sh.ts';
import { failed, lastLines } from '../failures.ts';

const MAX_CALLS = 100;
/** The default time limit of a task, in seconds. */
export const CALL_SECONDS = 600;

/** A task with a call, and its index in the host's list. */
export interface Member {
  readonly index: number;
  readonly task: Task;
  readonly call: Call<Change>;
}

export type Members = readonly [Member, ...Member[]];

/**
 * The calls that share a script with the first one.
 * @param isNext whether a task runs if nothing fails
 * @param canJoin whether it may be sent before its turn
 */
export function membersFrom(
  first: Member,
  tasks: readonly Task[],
  isNext: (task: Task) => boolean,
  canJoin: (task: Task) => boolean,
): Members {
  const members: [Member, ...Member[]] = [first];
  const { blocks = [] } = first.task;
  for (let index = first.index + 1, last = first; members.length < MAX_CALLS; index += 1) {
    const task = tasks[index];
    if (task === undefined || isLast(last) || !isDeepStrictEqual(task.blocks ?? [], blocks)) break;
    if (!isNext(task)) continue;
    const { call } = task;
    if (call?.group !== first.call.group || !isAlike(task, first.task) || !canJoin(task)) break;
    last = { index, task, call };
    members.push(last);
  }
  return members;
}

function isLast({ task, call }: Member): boolean {
  return call.isLast || (task.continuation ?? task.options.retry) !== undefined;
}

function isAlike(one: Task, other: Task): boolean {
  const isAlone = ({ options, confirmed }: Task) =>
    (options.oneAtATime ?? options.timeLimit ?? confirmed) !== undefined;
  const hasSameTarget = one.options.on === other.options.on && one.options.as === other.options.as;
  return hasSameTarget && !isAlone(one) && !isAlone(other);
}

export function scriptOf(members: Members, mode: CallMode): Script {
  return members[0].call.script(
    members.map(({ call }) => call.item),
    mode,
  );
}

/** The error of a call whose script has ended without its answer. */
export function unansweredCall(reply: Reply | Cut | undefined, { options }: Task): PlayError {
  if (typeof reply === 'object')
    return failed(`the task ended with exit code ${reply.code} and no result`, { why: lastLines(reply) });
  if (reply === 'died') return failed('the shell that ran the task was killed', {});
  return failed(`the task timed out after ${options.timeLimit ?? CALL_SECONDS} s`, {
    next: 'check what hangs on the host, or give the task a higher timeLimit',
  });
}
