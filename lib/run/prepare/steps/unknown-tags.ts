import { externalPlayOf, wholeRunOf } from '../../../model/external.ts';
import { flatTasks } from '../../../model/flow/task-list.ts';
import type { Play, Playbook } from '../../../model/play.ts';
import { inputError } from '../../../util/errors.ts';
import type { Mistakes } from '../../../util/mistakes.ts';
import type { CodedWarn } from '../../../validation/rules/warning.ts';
import type { PlannedRun } from '../plan.ts';
import type { CheckedStep } from './step-check.ts';
import { TagBook, type TagOptions } from './tag-book.ts';

/**
 * Refuses unknown tags if all tags can be determined without contacting a host. Otherwise it warns about likely typos in
 * `--skip-tags`, and the run reports all unknown tags at its end.
 * @param tags has collected the tags of the steps
 */
export function checkTags(
  { playbook, plays, options }: PlannedRun,
  steps: readonly CheckedStep[],
  tags: TagBook,
  { mistakes, warn }: { readonly mistakes: Mistakes; readonly warn: CodedWarn },
): void {
  if (wholeRunOf(playbook)) return;
  tags.add(declaredTags(playbook));
  const selected = new Set(plays.map(({ play }) => play));
  // Excluded roles and plays may have these tags.
  const isComplete =
    hasAllTags(steps) &&
    (options.roles ?? []).length === 0 &&
    !playbook.plays.some(
      (play) => externalPlayOf(play)?.hasIncludes || (!selected.has(play) && canAddTags(play)),
    );
  if (!isComplete) for (const text of tags.skipTagWarnings) warn(text, 'unknown-tag');
  for (const { what, option, next } of isComplete ? tags.unknownTags : [])
    mistakes.add(inputError(what, { where: { file: option }, next }));
}

/** Whether a run finds no further tags in these steps. Tags do not apply to a play's `undo`. */
export function hasAllTags(steps: readonly CheckedStep[]): boolean {
  return steps.every(({ unknown, hasMore, isUndo }) => isUndo || !(unknown || hasMore));
}

/** The tags of plays, roles, and tasks that don't depend on the host. */
export function declaredTags({ plays }: Playbook): readonly string[] {
  return plays.flatMap((play) => {
    const tasks = [play.preTasks, play.tasks].flatMap((list) => (Array.isArray(list) ? flatTasks(list) : []));
    const owners = [
      externalPlayOf(play),
      play,
      ...(play.roles ?? []),
      ...tasks.map(({ options }) => options),
    ];
    return owners.flatMap((owner) => owner?.tags ?? []);
  });
}

/** The tags at the start of a run. A skipped tag is valid even if `--limit` excludes the only play that has it. */
export function runTags(playbook: Playbook, options: TagOptions, ofSteps: readonly string[]): TagBook {
  const tags = new TagBook(options);
  tags.add(ofSteps);
  tags.add((options.skipTags ?? []).filter((tag) => declaredTags(playbook).includes(tag)));
  return tags;
}

function canAddTags({ roles = [], preTasks = [], tasks = [] }: Play): boolean {
  return (
    roles.length > 0 ||
    [preTasks, tasks].some(
      (list) => typeof list === 'function' || flatTasks(list).some((task) => task.continuation),
    )
  );
}
