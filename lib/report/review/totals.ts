// The last line of a review.

import { counted } from '../../util/counted.ts';
import { countTroubled, countUnknown, type RecapEvent, type TaskEvent } from '../state.ts';
import type { Paint, Style } from '../text/paint.ts';
import { duration, plural } from '../text/text.ts';
import type { Tracker } from '../track.ts';
import { findingsOf } from './finding.ts';
import { isMinor } from './sections.ts';

const COUNTED: readonly (readonly [key: string, text: (count: number) => string, style: Style | Style[]])[] =
  [
    ['add', (count) => `${count} to add`, 'green'],
    ['change', (count) => `${count} to change`, 'yellow'],
    ['remove', (count) => `${count} to remove`, ['bold', 'red']],
    ['restart', (count) => `${count} to restart`, 'magenta'],
    ['stop', (count) => `${count} to stop`, 'magenta'],
    ['reboot', (count) => `${count} to reboot`, 'magenta'],
    ['run', (count) => `${count} to run`, 'yellow'],
    ['handler', (count) => plural(count, 'handler'), 'magenta'],
    ['minor', (count) => `${count} auxiliary (see -v)`, 'dim'],
    ['irreversible', (count) => `${count} without undo`, ['bold', 'red']],
  ];

/** `2 to add`, `1 to remove` and so on, summed over all hosts. */
export function changeCounts(tracker: Tracker, verbosity: number, paint: Paint): readonly string[] {
  const counts = new Map<string, number>();
  const count = (task: TaskEvent) => {
    const findings = findingsOf(task, 0);
    const listed = findings.filter((finding) => verbosity > 0 || !isMinor(task, finding));
    if (listed.length < findings.length && findings[0]?.kind !== 'ok') counted(counts, 'minor');
    for (const { kind, amount = 1 } of listed) {
      if (task.review?.irreversible) counted(counts, 'irreversible');
      counts.set(kind, (counts.get(kind) ?? 0) + amount);
    }
  };
  for (const task of tracker.tasks)
    if (task.status === 'would change' || task.status === 'changed') count(task);
    else if (task.status === 'unknown' && task.review?.irreversible) counted(counts, 'irreversible');
  return COUNTED.flatMap(([key, text, style]) => {
    const amount = counts.get(key);
    return amount ? paint(style, text(amount)) : [];
  });
}

/** `3 hosts, 2 to add, 1 to remove, 0.4 s, nothing was changed`. */
export function dryRunTotals(tracker: Tracker, recap: RecapEvent, verbosity: number, paint: Paint): string {
  const hosts = Object.values(recap.hosts);
  const sum = (key: 'ignored' | 'rescued') => hosts.reduce((total, host) => total + host[key], 0);
  const { failed, unreachable } = countTroubled(hosts);
  const part = (count: number, word: string, style: Style) => count > 0 && paint(style, `${count} ${word}`);
  const results = [
    part(failed, 'failed', 'red'),
    part(unreachable, 'unreachable', 'red'),
    // A gate, an error or an interrupt can end the run without a failed host.
    recap.exitCode !== 0 && failed + unreachable === 0 && paint('red', 'check incomplete'),
    ...changeCounts(tracker, verbosity, paint),
    part(countUnknown(hosts), 'unknown', 'magenta'),
  ].filter(Boolean);
  return [
    plural(hosts.length, 'host'),
    ...(results.length > 0 ? results : [paint('green', 'nothing would change')]),
    part(
      tracker.tasks.filter(({ review }) => review?.unreported).length,
      'to run with changedWhen: false',
      'yellow',
    ),
    part(sum('ignored'), 'ignored', 'magenta'),
    part(sum('rescued'), 'rescued', 'magenta'),
    tracker.warningCounts.size > 0 && paint('yellow', plural(tracker.warningCounts.size, 'warning')),
    duration(recap.durationMs),
    'nothing was changed',
  ]
    .filter(Boolean)
    .join(', ');
}
