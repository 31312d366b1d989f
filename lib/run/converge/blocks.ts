import { AFTER_FAILURE } from '../../model/results/events.ts';
import type { BlockPart } from '../../model/task.ts';
import { PlayError } from '../../util/errors.ts';
import { mayContinue } from './approval.ts';
import { skipped } from './outcome.ts';
import { report } from './results.ts';
import type { HostStep } from './step.ts';
import type { Entry } from './task-list.ts';

/** A position in the list. It only moves forward, so it also reaches tasks that are inserted after it. */
interface Cursor {
  index: number;
  readonly step: HostStep;
  /** Runs a task and reports its result. @returns false if it failed */
  readonly run: (entry: Entry) => Promise<boolean>;
}

/**
 * Runs the tasks of a step one after the other, until one fails. A block can handle the failure.
 * @returns false if a task failed and no block rescued the host
 * @throws PlayError `unreachable` after the blocks around the current task have ended
 */
export async function runBlocks(step: HostStep, run: Cursor['run']): Promise<boolean> {
  const isOk = await runPart({ index: 0, step, run }, []);
  if (step.list.lost !== undefined) throw step.list.lost;
  return isOk;
}

/** Passes an error to the enclosing `rescue`, if there is one. @returns the status of the task that has failed */
export function failInBlock(error: PlayError | undefined, step: HostStep): 'rescued' | 'failed' {
  if (step.hasRescue) step.rescued = error;
  return step.hasRescue ? 'rescued' : 'failed';
}

/** @param path the part of each enclosing block, outermost first */
async function runPart(cursor: Cursor, path: readonly BlockPart[]): Promise<boolean> {
  const { step } = cursor;
  const isCleanup = path.some(({ part }) => part !== 'tasks');
  for (let entry = current(cursor, path); entry; entry = current(cursor, path)) {
    const inner = entry.task.blocks?.[path.length];
    const isOk =
      mayStart(entry, step, isCleanup, inner !== undefined) &&
      (await (inner ? runBlock(cursor, path, inner.block) : runSingle(cursor, entry)));
    if (isOk && (isCleanup || !step.stopReason)) continue;
    skipPart(cursor, path, step.stopReason ?? AFTER_FAILURE);
    return false;
  }
  return true;
}

function mayStart(entry: Entry, step: HostStep, isCleanup: boolean, opensBlock: boolean): boolean {
  step.mustFinish = isCleanup || entry.group !== undefined || Boolean(entry.assessments?.length);
  // A host that has only these tasks left may have finished.
  const mayBeIdle = !entry.isSelected || ['handler', 'flush', 'confirm'].includes(entry.kind.name);
  return (mayBeIdle && !opensBlock) || mayContinue(step);
}

async function runSingle(cursor: Cursor, entry: Entry): Promise<boolean> {
  const { list } = cursor.step;
  try {
    const isReachable = list.lost === undefined || entry.task.options.on !== undefined;
    if (isReachable && !(await cursor.run(entry))) return false;
    cursor.index += 1;
    return true;
  } catch (thrown) {
    if (!(thrown instanceof PlayError) || thrown.kind !== 'unreachable') throw thrown;
    list.lost ??= thrown;
    return false;
  }
}

async function runBlock(cursor: Cursor, path: readonly BlockPart[], block: symbol): Promise<boolean> {
  const { list, hasRescue } = cursor.step;
  const rescue = [...path, { block, part: 'rescue' } as const];
  const canRescue = list.entries.some((entry) => entry.isSelected && isInside(entry, rescue));
  cursor.step.hasRescue ||= canRescue;
  let isOk = await runPart(cursor, [...path, { block, part: 'tasks' }]);
  cursor.step.hasRescue = hasRescue;
  if (isOk) skipPart(cursor, rescue, 'no task of its block failed');
  else {
    list.rescuing.add(block);
    isOk = (await runPart(cursor, rescue)) && canRescue;
    list.rescuing.delete(block);
  }
  const isFinished = await runPart(cursor, [...path, { block, part: 'always' }]);
  return isOk && isFinished && list.lost === undefined;
}

function skipPart(cursor: Cursor, path: readonly BlockPart[], reason: string): void {
  for (let entry = current(cursor, path); entry; entry = current(cursor, path)) {
    if (cursor.step.list.lost === undefined && entry.reported !== 'final')
      report(entry, { ...skipped(reason), durationMs: 0 }, cursor.step.list);
    cursor.index += 1;
  }
}

function current({ index, step }: Cursor, path: readonly BlockPart[]): Entry | undefined {
  const entry = step.list.entries[index];
  return entry && isInside(entry, path) ? entry : undefined;
}

function isInside({ task: { blocks } }: Entry, path: readonly BlockPart[]): boolean {
  return path.every(
    ({ block, part }, depth) => blocks?.[depth]?.block === block && blocks[depth].part === part,
  );
}
