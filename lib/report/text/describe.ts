import type { EventError, RunEvent, Status, TaskRef } from '../../model/results/events.ts';
import type { Change } from '../../model/task.ts';
import { type Counts, type TaskEvent, taskError } from '../state.ts';
import type { Paint, Style } from './paint.ts';
import { clean, oneLine, shorten, withoutBulk } from './text.ts';

type ScriptEvent = Extract<RunEvent, { type: 'script' }>;

/** Longer values are cut in a one-line description; the diff shows them in full. */
const MAX_VALUE = 60;
/** A task with more changes shows only some examples. */
const MAX_CHANGES = 30;
const EXAMPLES = 3;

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

/** `mode 0644 → 0600, content`. */
export function describeChanges(changes: readonly Change[]): string {
  if (changes.length <= MAX_CHANGES) return changes.map(describeChange).join(', ');
  if (changes.every(({ what }) => what.startsWith('package '))) {
    const names = changes.map(
      ({ what, to }) => oneLine(what).replace('package ', '') + (to === 'absent' ? ' (removed)' : ''),
    );
    return `${changes.length} packages: ${names.join(', ')}`;
  }
  const first = changes.slice(0, EXAMPLES).map(describeChange).join(', ');
  return `${first} and ${changes.length - EXAMPLES} more changes (--output json has all)`;
}

function describeChange({ what, from, to }: Change): string {
  const guard = from === 'not done' ? openGuard(what, oneLine(to ?? '')) : undefined;
  if (guard !== undefined) return `run: ${guard}`;
  const name = oneLine(what);
  if (from === undefined) return to === undefined ? name : `${name} → ${value(to)}`;
  // A rewritten text block names only the line that it loses.
  const missing = name === 'block' ? 'new content' : 'none';
  return `${name} ${value(from)} → ${to === undefined ? missing : value(to)}`;
}

/** Why a guard lets a command run. The change itself keeps its words, because plans store them. */
function openGuard(guard: string, goal: string): string | undefined {
  if (guard === 'creates') return goal.replace(/ exists$/, ' is missing');
  if (guard === 'removes') return goal.replace(/ does not exist$/, ' exists');
  return guard === 'unless' ? 'its "unless" does not hold' : undefined;
}

function value(text: string): string {
  return shorten(oneLine(text), MAX_VALUE) || '(empty)';
}

/** `hadoop001 | role | task`. */
export function describeRef({ host, role, task }: TaskRef): string {
  return [host, role, oneLine(task)].join(' | ');
}

/** The text after a finished task's name: its changes, its error in one line, or the reason. */
export function describeEnd(event: TaskEvent): string {
  const { status, changes, error, reason } = event;
  if (error !== undefined || status === 'failed') return oneLine(taskError(event).what);
  return status === 'changed' || status === 'would change' ? describeChanges(changes) : oneLine(reason ?? '');
}

/** `5 ok, 1 changed`; zero counts are left out. */
export function describeCounts(counts: Counts, check: boolean, paint: Paint): string {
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
export function describeError({ where, source, why, next }: EventError, paint: Paint): string[] {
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
