// A `check` that passes while a handler is pending may have tested the old process, so it is repeated after the handlers.

import { argumentsOf } from '../../model/arguments-of.ts';
import type { Task } from '../../model/task.ts';
import { PlayError } from '../../util/errors.ts';
import { orUndefined } from '../../util/or-undefined.ts';
import { Script } from '../../util/sh.ts';
import { callerFile } from '../../util/stack.ts';
import { explained } from './failures.ts';
import type { HostStep } from './step.ts';
import type { Entry, TaskList } from './task-list.ts';

const NEXT =
  'correct what the handlers have loaded; if a service needs time, use until; if the condition need not hold after the handlers, move the check before the tasks that notify them';

/** Inserts the repetition of a check that has passed. @param pending the handlers that have not run yet */
export function repeatAfterHandlers(entry: Entry, pending: readonly string[], step: HostStep): void {
  const { task } = entry;
  const handlers = pending.filter((name) => name !== 'require a reboot');
  if (handlers.length === 0 || task.flushesHandlers || !isUsersCheck(task)) return;
  const flush = nextFlush(entry, step.list);
  const last = step.list.entries.findLast(({ kind }) => kind.name !== 'handler') ?? entry;
  const { blocks = [], confirmed } = flush?.task ?? {};
  const { continuation: _, confirmed: __, label: ___, ...own } = task;
  const { notify, once, oneAtATime, ...options } = task.options;
  const repetition: Task = {
    ...own,
    ...(confirmed && { confirmed: { ...confirmed, part: 'task' } }),
    title: `${task.title.replace(/ after the handlers$/, '')} after the handlers`,
    options,
    blocks,
    flushesHandlers: flush === undefined,
    assess(...given) {
      try {
        return task.assess(...given);
      } catch (thrown) {
        if (!(thrown instanceof PlayError)) throw thrown;
        throw explained(thrown, `it held before these handlers ran: ${handlers.join(', ')}`, NEXT);
      }
    },
  };
  for (const added of step.list.insertAfter(flush ?? last, [repetition]))
    added.repetition = { heldAt: step.changes(options.on) };
}

/** Call it before a handler runs. A check that later tasks have made false was their precondition, and is not repeated. */
export async function dropPreconditions(step: HostStep): Promise<void> {
  for (const entry of step.list.entries) {
    const { repetition, task } = entry;
    if (typeof repetition !== 'object' || entry.reported) continue;
    entry.repetition = 'due';
    if (repetition.heldAt === step.changes(task.options.on)) continue;
    const answer = await step.answers.alone(entry);
    if (typeof answer === 'object' && orUndefined(() => task.assess(answer, [])) === undefined)
      entry.repetition = 'dropped';
  }
}

/** The next task that runs the pending handlers, or the last of the waits that directly follow it. */
function nextFlush({ index }: Entry, list: TaskList): Entry | undefined {
  const later = list.entries.slice(index + 1).filter((each) => list.willRun(each));
  const first = later.findIndex(({ task, kind }) => task.flushesHandlers || kind.name === 'wait');
  if (first < 0) return undefined;
  return later.slice(first).find((_, at, rest) => {
    const next = rest[at + 1];
    return next?.kind.name !== 'wait' && next?.repetition === undefined;
  });
}

/** The checks of ts-play's own roles and task types are placed with regard to their handlers. */
function isUsersCheck(task: Task): boolean {
  const { probe } = argumentsOf(task);
  const place = probe instanceof Script ? probe.source?.place : undefined;
  return probe instanceof Script && (place === undefined || callerFile(place) !== undefined);
}
