import { counted } from '../../util/counted.ts';
import { describePlace } from '../../util/errors.ts';
import { shownDiff, type TaskEvent, taskError } from '../state.ts';
import { causesOf, commonText, withoutHost } from '../text/alike.ts';
import { describeError, describeTask, labelOf, STATUS_STYLE } from '../text/describe.ts';
import { showDiff } from '../text/diff.ts';
import { hostList } from '../text/host-list.ts';
import { oneLine } from '../text/text.ts';
import type { DrawContext } from './host-lines.ts';

/** How many changes are listed per role without `-v`; the others are only counted. */
export const MAX_CHANGES = 12;
/** Characters for the names of hosts: one line. The recap has more of those that failed. */
const MAX_NAMES = 60;

/**
 * The changes and then the errors of a play with many hosts: each once, with its hosts.
 * @param total the hosts of the play
 * @param diff also show each different diff
 */
export function linesByTask(
  tasks: readonly TaskEvent[],
  total: number,
  { paint }: DrawContext,
  diff: boolean,
): string[] {
  const head = ({ status, role }: TaskEvent) => `${paint(STATUS_STYLE[status], `${status}:`)} ${role} | `;
  const line = (task: TaskEvent) => head(task) + describeTask(task);
  const named = (all: readonly string[]) => {
    const hosts = [...new Set(all)];
    return hosts.length === total ? `all ${total} hosts` : hostList(hosts, MAX_NAMES);
  };
  const hasError = ({ status, error }: TaskEvent) => status === 'failed' || error !== undefined;
  const changes = Map.groupBy(
    tasks.filter((task) => !hasError(task)),
    (task) => withoutHost(line(task), task.host),
  );
  const listed = new Map<string, number>();
  const kept = [...changes.values()].filter(
    ([first]) => diff || counted(listed, `${first?.role} ${first?.status}`) <= MAX_CHANGES,
  );
  const changeLines = kept.flatMap((group) => [
    commonText(group, line),
    ...[...Map.groupBy(group, (task) => (diff && shownDiff(task)) || '')].flatMap(([text, same]) => [
      `  on ${named(same.map(({ host }) => host))}`,
      ...(text ? [showDiff(text, paint)] : []),
    ]),
  ]);
  if (kept.length < changes.size)
    changeLines.push(paint('dim', `… and ${changes.size - kept.length} more (-v lists all)`));
  const failures = tasks.filter(hasError).map((task) => {
    const error = taskError(task);
    // Such a place only repeats the task.
    const where = error.where === describePlace({ task: task.task }) ? undefined : error.where;
    return { host: task.host, place: head(task) + labelOf(task), error: { ...error, where } };
  });
  const errorLines = causesOf(failures).flatMap(({ hosts, place, error }) => [
    `${place} — ${oneLine(error.what)}`,
    `  on ${named(hosts)}`,
    ...describeError(error, paint),
  ]);
  return [...changeLines, ...errorLines];
}
