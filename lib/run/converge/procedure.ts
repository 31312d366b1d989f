// Runs a handler that is a list of tasks.

import { HANDLER_BLOCK } from '../../model/flow/handler-block.ts';
import { renewed } from '../../model/flow/renewal.ts';
import { tasksOfHandler } from '../../model/handler.ts';
import type { Task } from '../../model/task.ts';
import { sh } from '../../util/sh.ts';
import { whyRefused } from './approval.ts';
import { assess, reassess } from './assess.ts';
import { expand } from './continuation.ts';
import { cutShort, failed } from './failures.ts';
import { OK, type Outcome } from './outcome.ts';
import type { HostStep } from './step.ts';
import type { Entry } from './task-list.ts';

/** Lists the tasks of a handler that would or might run. */
export async function predictProcedure(entry: Entry, step: HostStep, outcome: Outcome): Promise<Outcome> {
  if (outcome.status === 'changed') await runTasks(await layOut(entry, step), step);
  else if (outcome.status === 'unknown' || outcome.dependsOn)
    for (const task of await layOut(entry, step)) step.progressOf(task).done({ ...outcome, durationMs: 0 });
  return outcome;
}

/** Holds the handler's lock for all of its tasks, and then removes its markers. */
export async function applyProcedure(entry: Entry, step: HostStep): Promise<Outcome> {
  const { task, progress } = entry;
  if ((await assess(entry, step)).changes.length === 0) return OK;
  const send = async (script = sh`:`) => {
    const options = { title: task.title, apply: { script }, onLine: progress.line };
    const { reply } = await step.answers.send(entry, options, entry.index + 1);
    if (reply === 'timeout' || reply === 'died') throw cutShort(reply, task, 'change');
    if (reply !== 'outdated' && reply.code !== 0)
      throw failed("can't update the handler's markers", { why: reply.stderr });
    return reply !== 'outdated';
  };
  const run = async (): Promise<Outcome> => {
    step.answers.dropAfterChange();
    const { changes, apply } = await reassess(entry, step);
    if (changes.length === 0) return OK;
    const refusal = await whyRefused(entry, { changes }, step);
    if (refusal) return refusal;
    if (!(await send(step.markers.before(task)))) return run();
    progress.applying();
    // A host that is drained must be returned to service, even if another host has failed.
    step.mustFinish = true;
    await runTasks(await layOut(entry, step), step, () => send(apply().script));
    return (await send(apply().script)) ? { status: 'changed', changes } : run();
  };
  return step.hooks.turn(entry, step, run);
}

function layOut({ task }: Entry, step: HostStep): Promise<readonly Task[]> {
  const { on } = task.options;
  const tasks = (tasksOfHandler(task) ?? [])
    .map(renewed)
    .map((each) => (on ? { ...each, options: { ...each.options, on: each.options.on ?? on } } : each));
  return expand({ ...task, options: {}, blocks: [{ block: HANDLER_BLOCK, part: 'tasks' }] }, tasks, [], step);
}

/** @param discard removes the handler's markers */
async function runTasks(
  tasks: readonly Task[],
  step: HostStep,
  discard?: () => Promise<unknown>,
): Promise<void> {
  let isReverted = false;
  const onReverted = () => {
    isReverted = true;
  };
  if (await step.nest(tasks, { onReverted })) return;
  if (isReverted) await discard?.();
  throw failed('a task of the handler failed', {
    next: `correct the cause and run the playbook again${isReverted ? '' : ', which repeats all tasks of the handler'}`,
  });
}
