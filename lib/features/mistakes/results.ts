import { isSharedOnce, isWithoutOutput } from '../../model/flow/with-result.ts';
import type { Task } from '../../model/task.ts';
import { hasTrait } from '../../model/type-traits.ts';
import type { StepCall } from '../../run/prepare/steps/step-call.ts';
import type { CodedWarn } from '../../validation/rules/warning.ts';

/** The warnings about the tasks that a `withResult` function has returned. @param reads the properties of the result that it has read */
export function resultWarnings(
  source: Task,
  reads: ReadonlySet<string>,
  tasks: readonly Task[],
): readonly string[] {
  const changing = tasks.filter(isChanging);
  const { as, on } = source.options;
  const otherUser = changing.find(({ options }) => options.as === undefined && options.on === on);
  const otherHost = changing.find(({ options }) => options.on === undefined);
  const warnings: string[] = [];
  if (otherUser && as !== undefined && as !== 'root')
    warnings.push(
      `"${otherUser.title}" does not inherit as: '${as}' from "${source.title}", and runs as the play's user: set its as option`,
    );
  // Passing the output from one host to another is the usual purpose of a delegated result.
  if (otherHost && on !== undefined && !usesOutput(reads))
    warnings.push(
      `"${otherHost.title}" does not inherit on: '${on}' from "${source.title}", and runs on the play's host: set its on option`,
    );
  return warnings;
}

const usesOutput = (reads: ReadonlySet<string>) =>
  ['stdout', 'stderr', 'data'].some((name) => reads.has(name));

/** The warning about a follow-up task of a command that has not run. */
export function emptyResult(
  source: Task,
  reads: ReadonlySet<string>,
  tasks: readonly Task[],
): string | undefined {
  const first = usesOutput(reads) && !reads.has('changed') ? tasks.find(isChanging) : undefined;
  return (
    first &&
    `"${source.title}" had nothing to do, so withResult built "${first.title}" from an empty stdout: write ({ changed, stdout }) => [changed && …]`
  );
}

/** The warning about a follow-up task that the other hosts do not get. */
export function unsharedResult(source: Task, tasks: readonly Task[]): string | undefined {
  if (!source.options.once || isSharedOnce(source)) return undefined;
  const skipped = tasks.find((task) => isChanging(task) && !task.options.once);
  return (
    skipped &&
    `"${skipped.title}" runs only for the first host, because it follows "${source.title}", which has once`
  );
}

function isChanging(task: Task): boolean {
  if (task.say || task.wait) return false;
  return !hasTrait(task, 'isCheck') && !hasTrait(task, 'isFlush') && !hasTrait(task, 'isHandler');
}

/** Warns about the tasks that a `withResult` function has returned. */
export function checkFollowUps({ plannedStep, after, tasks: byHost }: StepCall, warn: CodedWarn): void {
  if (!after) return;
  const { source, result, reads } = after;
  const tasks = [...byHost.values()].flat();
  const empty = isWithoutOutput(source, result) && emptyResult(source, reads, tasks);
  if (empty) warn(empty, 'empty-result');
  for (const text of resultWarnings(source, reads, tasks)) warn(text, 'task-result');
  const unshared = unsharedResult(source, tasks);
  if (unshared && plannedStep.planned.hosts.filter(plannedStep.includes).length > 1)
    warn(unshared, 'unshared-result');
}
