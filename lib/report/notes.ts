import { isRecordsUpdate } from '../model/results/events.ts';
import { plural } from '../util/text/plural.ts';
import { someOf } from '../util/text/some-of.ts';
import type { TaskEvent } from './state.ts';
import { hostList } from './text/host-list.ts';
import { oneLine } from './text/text.ts';

const UNRECORDED =
  'note: undo records are disabled, so undo will restore nothing that a run removes or overwrites';
const MAX_TITLES = 10;
/** Characters for the names of the hosts with one note. */
const MAX_NAMES = 300;

/** What a dry run could not predict or mark, and what `apply` changed beyond its plan. Hosts with the same note share one line. */
export function predictionNotes(tasks: readonly TaskEvent[]): readonly string[] {
  const relevant = tasks.filter(({ dependsOn, unplanned }) => dependsOn || unplanned);
  const notes = [...Map.groupBy(relevant, ({ host }) => host)].map(([host, own]) => ({
    host,
    text: noteFor(own),
  }));
  const lines = [...Map.groupBy(notes, ({ text }) => text)].map(
    ([text, same]) => `note: ${hostList(same.map(({ host }) => host).sort(), MAX_NAMES)}: ${text}`,
  );
  return tasks.some(({ review }) => review?.unrecorded) ? [...lines, UNRECORDED] : lines;
}

/** Explains why the recap counts more changes than the log lists. */
export function unlistedNote(tasks: readonly TaskEvent[]): readonly string[] {
  let count = 0;
  for (const task of tasks)
    if (task.auxiliary && task.status === 'changed' && !isRecordsUpdate(task)) count++;
  return count === 0
    ? []
    : [`note: the recap includes ${plural(count, 'change')} that only a verbose log (-v) lists`];
}

function noteFor(tasks: readonly TaskEvent[]): string {
  const causes = tasks.flatMap(({ dependsOn = [] }) => dependsOn);
  return causes.length > 0
    ? `the effects of ${titles(causes)} are not predicted, and may change the result of ${plural(tasks.length, 'later task')}`
    : `made ${plural(tasks.length, 'change')} that the plan could not predict: ${titles(tasks.map(({ task }) => task))}`;
}

function titles(all: readonly string[]): string {
  return someOf(
    [...new Set(all)].map((title) => `"${oneLine(title)}"`),
    MAX_TITLES,
  );
}
