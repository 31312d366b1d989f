import type { EventError, RunEvent, Status, TaskCounts, TaskRef } from '../../model/results/events.ts';
import { errorPlace, type TaskEvent, taskError } from '../state.ts';
import { describeChanges } from './changes.ts';
import type { Paint, Style } from './paint.ts';
import { clean, oneLine, withoutBulk } from './text.ts';

type ScriptEvent = Extract<RunEvent, { type: 'script' }>;

/** The start and the last words of a title. */
const TITLE_ENDS = /^(.{80}).+?( .{1,49})$/u;
const MAX_TITLE = 150;

export const STATUS_STYLE: Readonly<Record<Status, Style>> = {
  ok: 'green',
  changed: 'yellow',
  'would change': 'yellow',
  unknown: 'magenta',
  failed: 'red',
  ignored: 'magenta',
  rescued: 'magenta',
  skipped: 'dim',
};

/** The word for a status; in check mode, `would change` instead of `changed`. */
export function statusWord(status: Status, check: boolean): string {
  return check && status === 'changed' ? 'would change' : status;
}

/** The name of a task in text output. */
export function labelOf({ task, label = task }: TaskRef): string {
  return oneLine(label);
}

/** `hadoop001 | role | task`. */
export function describeRef(ref: TaskRef): string {
  return [ref.host, ref.role, labelOf(ref)].join(' | ');
}

/** A finished task's title, and then its changes, its error in one line, or the reason. */
export function describeTask(event: TaskEvent, verbosity = 0): string {
  let title = labelOf(event);
  const isChange = event.status === 'changed' || event.status === 'would change';
  if (verbosity === 0 && isChange && title.length > MAX_TITLE) title = title.replace(TITLE_ENDS, '$1…$2');
  // Such a title may already end with the host that the task is delegated to.
  if (event.selfExplanatory) title = title.replace(/( \S+) \(on\1\)$/, '$1');
  const end = describeEnd(event, verbosity);
  return end ? `${title} — ${end}` : title;
}

/** The text after a finished task's title. It is empty if the title says everything. */
function describeEnd(event: TaskEvent, verbosity: number): string {
  const { status, error, reason } = event;
  if (error !== undefined || status === 'failed') return oneLine(taskError(event).what);
  const changes = (status === 'changed' || status === 'would change') && describeOwnChanges(event, verbosity);
  return [changes, oneLine(reason ?? '')].filter(Boolean).join('; ');
}

/** The part of a task's changes that its title does not state. */
export function describeOwnChanges(
  { task, status, changes, selfExplanatory }: TaskEvent,
  verbosity: number,
): string {
  if (selfExplanatory) return '';
  return describeChanges(changes, {
    title: oneLine(task),
    isDone: status === 'changed',
    isVerbose: verbosity > 0,
  });
}

/** `5 ok, 1 changed`; zero counts are left out. */
export function describeCounts(counts: TaskCounts, check: boolean, paint: Paint): string {
  const parts = (['ok', 'changed', 'unknown', 'failed', 'ignored', 'rescued', 'skipped'] as const)
    .filter((status) => counts[status] > 0)
    .map((status) => {
      const text = `${counts[status]} ${statusWord(status, check)}`;
      return status === 'ok' ? text : paint(STATUS_STYLE[status], text);
    });
  return parts.join(', ') || '0 ok';
}

/** A script and its raw answer, a line each; `$` is the script, `>` its stdout, `!` its stderr. */
export function describeScript({ host, as, script, code, stdout, stderr }: ScriptEvent): string[] {
  const marked = (mark: string, text: string) =>
    text === ''
      ? []
      : clean(text)
          .split('\n')
          .map((line) => `    ${mark} ${line}`.trimEnd());
  const end = code === undefined ? 'did not end' : `exit ${code}`;
  return [
    `script: ${[host, as && `as ${as}`, end].filter(Boolean).join(' | ')}`,
    ...marked('$', script),
    ...marked('>', stdout),
    ...marked('!', stderr),
  ];
}

/**
 * Where, why and next, one labelled line each; more lines of a text are indented. The line of the file follows its place.
 * Only very long lines are shortened.
 */
export function describeError(error: EventError, paint: Paint): string[] {
  const [where, { source, why, next }] = [errorPlace(error), error];
  return [
    ...labelled('at', where && [where, source].filter(Boolean).join('\n'), (line) => paint('dim', line)),
    ...labelled('why', why, (line) => line),
    ...labelled('next', next, (line) => paint('bold', line)),
  ];
}

function labelled(label: string, text: string | undefined, style: (line: string) => string): string[] {
  if (!text) return [];
  const [first = '', ...rest] = clean(text).trimEnd().split('\n').map(withoutBulk);
  return [`  ${label}: ${style(first)}`, ...rest.map((line) => style(`       ${line}`.trimEnd()))];
}
