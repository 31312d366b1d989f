import { isHandlerTask } from '../../model/handler.ts';
import { desiredStatesOf } from '../../model/resources/desired-state.ts';
import type { BlockPart, Task } from '../../model/task.ts';
import { hasTrait } from '../../model/type-traits.ts';
import { assessAnswer, reassess } from '../../run/converge/assess.ts';
import { failInBlock } from '../../run/converge/blocks.ts';
import { expand } from '../../run/converge/continuation.ts';
import type { TaskOutcome } from '../../run/converge/outcome.ts';
import { OK, skipped } from '../../run/converge/outcome.ts';
import type { HostStep, TaskHooks } from '../../run/converge/step.ts';
import type { Entry } from '../../run/converge/task-list.ts';
import type { StepOnHost } from '../../run/schedule/step-selection.ts';
import { isUsersWork } from '../../run/schedule/step-selection.ts';
import { asPlayError } from '../../util/errors.ts';
import type { BlockStep, Pruner } from './block.ts';
import { prunedBlockOf } from './block.ts';
import { pruneContext } from './context.ts';
import { blocksOf } from './leftovers.ts';

// Runs the `pruned` blocks of one step on one host.

const pruners = new WeakMap<StepOnHost, Pruner>();

/** Undefined until the step has a block. */
export function prunerOf(step: StepOnHost): Pruner | undefined {
  return pruners.get(step);
}

/** @throws PlayError if a block can't contain one of the step's tasks */
export function pruningHooks(place: StepOnHost): TaskHooks {
  const begun = new Set<symbol>();
  let pruner: Pruner | undefined;
  const add = (tasks: readonly Task[]) => {
    for (const task of tasks.filter(({ blocks }) => blocks)) {
      pruner ??= prunedBlockOf(task)?.open(pruneContext(place));
      pruner?.add(task);
    }
    if (pruner) pruners.set(place, pruner);
    return tasks;
  };
  add(place.selection.tasks);
  return {
    async list(step, next) {
      const isListOk = await next();
      if (!pruner || step.isNested) return isListOk;
      const isOk = isListOk && (await retryRemovals(pruner, step));
      // The records change last, so that the next run finds a removal whose handler has not run.
      const updates = pruner.updates(isOk);
      if (updates.length === 0) return isOk;
      step.onInsert?.(updates);
      return (await step.nest(updates, { isApproved: true })) && isOk;
    },
    async entry(entry, step, next) {
      const own = entry.task.blocks && pruner;
      const parts =
        (entry.isSelected &&
          own &&
          entry.task.blocks?.filter((part) => 'pruned' in part && !begun.has(part.block))) ||
        [];
      for (const { block } of parts) begun.add(block);
      const refusal =
        own && parts.length > 0 && (await orFailure(entry, step, () => beginBlocks(own, parts, entry, step)));
      const ran = refusal || (await next());
      const outcome = own ? await afterBlockTask(own, entry, ran, step) : ran;
      if (outcome.status === 'ok' || outcome.status === 'changed') noteManaged(entry.task, place);
      return outcome;
    },
    prelude: (task, assessment) => pruner?.before(task, assessment),
    done(task, { status }) {
      if (task.blocks || isHandlerTask(task))
        pruner?.done(task, place.selection.has(task) ? status : 'excluded');
    },
    followUp: async (_, __, next) => add(await next()),
  };
}

/** A later block must not remove what a task manages that it can't see in the playbook. */
function noteManaged(task: Task, step: StepOnHost): void {
  const { of, laid, batch } = step;
  if (!(task.follows || laid.plannedStep.hasContext) || task.options.on || !isUsersWork(step)) return;
  for (const { name, state } of desiredStatesOf(task))
    if (state['exists'] !== false) blocksOf(batch.running).of(of.host).managed.add(name);
}

const isEnd = ({ task }: Entry) => hasTrait(task, 'endsPrunedBlock');

function blockStep(step: HostStep): BlockStep {
  return {
    tasks: step.list.tasks,
    isSelected: step.selected,
    async ask(probe) {
      const [answer] = await step.shell(undefined).ask([probe]);
      return typeof answer === 'object' ? answer : undefined;
    },
  };
}

/** Checks the records of the blocks that begin with a task. The step's first round trip reads them. */
async function beginBlocks(
  pruner: Pruner,
  parts: readonly BlockPart[],
  entry: Entry,
  step: HostStep,
): Promise<undefined> {
  for (const end of step.list.entries.filter((each) => each.isSelected && isEnd(each))) {
    if (!parts.some(({ block }) => block === end.task.blocks?.at(-1)?.block)) continue;
    if (!end.firstAnswer) await step.answers.of(entry);
    const answer = end.firstAnswer ?? (await step.answers.alone(end));
    if (answer) await pruner.begin(end.task, assessAnswer(answer, end, step).state, blockStep(step));
  }
}

async function afterBlockTask(
  pruner: Pruner,
  entry: Entry,
  outcome: TaskOutcome,
  step: HostStep,
): Promise<TaskOutcome> {
  const { task } = entry;
  const { list } = step;
  const later = (outcome.status === 'failed' && pruner.postpone(task)) || [];
  if (later.length > 0) {
    const reason = `it is tried again after pruned "${later.join('" and "')}"`;
    step.warn(`"${task.title}" failed: ${outcome.error?.what}; ${reason}`, 'retry');
    return { ...skipped(reason), durationMs: outcome.durationMs };
  }
  if (isEnd(entry) && !entry.isSelected)
    return (await orFailure(entry, step, () => pruner.skip(task, blockStep(step)))) ?? outcome;
  if (!isEnd(entry) || outcome.status !== 'ok') return outcome;
  const failure = await orFailure(entry, step, async () => {
    const tasks = await pruner.removals(task, (await reassess(entry, step)).state, blockStep(step));
    if (tasks.length > 0) list.insertAfter(entry, await expand(task, tasks, list.tasks, step));
  });
  return { ...(failure ?? OK), durationMs: outcome.durationMs };
}

/** @returns false if one has failed again */
async function retryRemovals(pruner: Pruner, step: HostStep): Promise<boolean> {
  const [tasks, end] = [pruner.retries(), step.list.entries.findLast(isEnd)];
  if (tasks.length === 0 || !end) return true;
  // Their first attempt was approved, and a plan has them in that step.
  const { confirmed: _, blocks = [], ...source } = end.task;
  return step.nest(await expand({ ...source, blocks: blocks.slice(-1) }, tasks, [], step), {
    isApproved: true,
  });
}

async function orFailure(
  { task }: Entry,
  step: HostStep,
  work: () => Promise<void>,
): Promise<TaskOutcome | undefined> {
  try {
    return void (await work());
  } catch (thrown) {
    const error = asPlayError(thrown, 'failed', { task: task.title });
    if (error.kind === 'aborted' || error.kind === 'unreachable') throw error;
    return { status: failInBlock(error, step), changes: [], error, durationMs: 0 };
  }
}
