import { flatTasks } from '../../../model/flow/task-list.ts';
import { foreignPlayOf, wholeRunOf } from '../../../model/foreign.ts';
import type { Play, Playbook } from '../../../model/play.ts';
import { inputError } from '../../../util/errors.ts';
import { Mistakes } from '../../../util/mistakes.ts';
import type { PlannedRun } from '../plan.ts';
import { layOutOffline } from './offline-layout.ts';
import { stagesOf } from './stage.ts';
import { TagBook, type TagOptions } from './tag-book.ts';

/**
 * Refuses unknown tags if all tags can be determined without contacting a host. Otherwise it warns about likely typos in
 * `--skip-tags`, and the run reports all unknown tags at its end.
 * @throws PlayError `input`
 */
export async function refuseUnknownTags(
  { playbook, plays, options }: PlannedRun,
  warn: (text: string) => void,
): Promise<void> {
  const tags = declaredTags(playbook, options);
  if (tags.unknownTags.length === 0 || wholeRunOf(playbook)) return;
  const selected = new Set(plays.map(({ play }) => play));
  // Excluded roles and plays may have these tags.
  let isComplete =
    (options.roles ?? []).length === 0 &&
    !playbook.plays.some(
      (play) => foreignPlayOf(play)?.hasIncludes || (!selected.has(play) && canAddTags(play)),
    );
  for (const stage of plays.flatMap((play) => stagesOf(play, { options, tags }))) {
    if (!isComplete && !tags.unknownTags.some(({ option }) => option === '--skip-tags')) return;
    const layout = await layOutOffline(stage, stage.selected).catch(() => undefined);
    isComplete &&= layout?.isComplete === true;
  }
  if (!isComplete) {
    for (const text of tags.skipTagWarnings) warn(text);
    return;
  }
  const mistakes = new Mistakes();
  for (const { what, option, next } of tags.unknownTags)
    mistakes.add(inputError(what, { where: { file: option }, next }));
  mistakes.refuse();
}

/** A book with the tags of plays, roles, and tasks that don't depend on the host. */
export function declaredTags({ plays }: Playbook, options?: TagOptions): TagBook {
  const tags = new TagBook(options);
  for (const play of plays) tags.add(foreignPlayOf(play)?.tags ?? []);
  for (const { tags: own = [], roles = [], preTasks, tasks } of plays) {
    tags.add(own);
    for (const role of roles) tags.add(role.tags);
    for (const list of [preTasks, tasks])
      if (Array.isArray(list)) for (const task of flatTasks(list)) tags.add(task.options.tags ?? []);
  }
  return tags;
}

/** The tags at the start of a run. A skipped tag is valid even if `--limit` excludes the only play that has it. */
export function runTags(playbook: Playbook, options: TagOptions): TagBook {
  const tags = new TagBook(options);
  tags.add((options.skipTags ?? []).filter((tag) => declaredTags(playbook).known.includes(tag)));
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
