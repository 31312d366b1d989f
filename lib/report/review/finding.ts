// What a review says about one task on one host.
import { isRecordsUpdate, NOT_CHECKED } from '../../model/results/events.ts';
import type { Change } from '../../model/task.ts';
import { isQuiet, type TaskEvent } from '../state.ts';
import { describeChanges } from '../text/changes.ts';
import { describeTask, labelOf } from '../text/describe.ts';
import { MAX_VALUE } from '../text/long-values.ts';
import { oneLine } from '../text/text.ts';
import { type Action, actionOf, isRemoval } from './classify.ts';

/** The kinds of lines. `restore`, `recreate`, `keep` and `lost` belong to `undo`. */
export type Kind =
  | Action
  | 'restore'
  | 'recreate'
  | 'keep'
  | 'lost'
  | 'unknown'
  | 'unchecked'
  | 'failed'
  | 'unreachable'
  | 'ignored'
  | 'rescued'
  | 'skipped'
  | 'ok';

export interface Finding {
  readonly kind: Kind;
  readonly text: string;
  /** Such as `NO UNDO`. */
  readonly alert?: string | undefined;
  /** What is removed, if the text has no room for it. */
  readonly items?: readonly string[] | undefined;
  /** How many things it adds, changes or removes. Default 1. */
  readonly amount?: number | undefined;
  /** Arguments and scripts. */
  readonly preview?: string | undefined;
  readonly diff?: string | undefined;
  /** Differs between hosts if the arguments do, even if they are not shown. */
  readonly variant?: number | undefined;
}

/** More removals of one task get a line each. */
const MAX_INLINE = 3;
/** The last entry of a long list only counts the rest. */
const REST = /^and (\d+) more$/;
/** A change of one of the many files or packages of a task. */
const MEMBER = /^(?:file|directory|link|package|(?:content|mode|owner|group) of) (.+)/s;
/** A title that has the value of such an argument says the same. In a title, the value of `as` or `force` may be a coincidence. */
const ARGUMENT_OF_TITLE = /^ {2}(?:state|path|names?|to|source|key|value|line|port|url|repo|run): (.+)$/;

/**
 * The lines of a task without an error. Removals have a line of their own, so that no summary of other changes hides them.
 * @param isAmbiguous whether its title stands for different subjects
 */
export function findingsOf(given: TaskEvent, verbosity: number, isAmbiguous = false): readonly Finding[] {
  const { status, reason = '', review: { removes, irreversible, unreported, variant } = {} } = given;
  const event = isAmbiguous || removes || given.changes.some(isRemoval) ? withSubject(given) : given;
  const details = { preview: newArguments(event), diff: event.diff, variant };
  const alert =
    [status === 'unknown' && removes && 'MAY REMOVE', irreversible && 'NO UNDO'].filter(Boolean).join(', ') ||
    undefined;
  if (reason.startsWith(NOT_CHECKED))
    return [{ kind: 'unchecked', text: `${labelOf(event)} — ${oneLine(reason.slice(NOT_CHECKED.length))}` }];
  if (status === 'unknown')
    return [{ kind: status, text: describeTask(event, verbosity), alert, ...details }];
  if (unreported) return [{ kind: 'run', text: `${labelOf(event)} — changedWhen: false`, ...details }];
  if (status !== 'changed' && status !== 'would change')
    return verbosity === 0 && isQuiet(event)
      ? []
      : [{ kind: status, text: describeTask(event, verbosity), ...details }];
  if (isRecordsUpdate(event)) return verbosity === 0 ? [] : [{ kind: 'ok', text: labelOf(event) }];
  const {
    removals = [],
    additions = [],
    others = [],
  } = Object.groupBy(event.changes, (change) => {
    if (isRemoval(change)) return 'removals';
    return change.from === 'absent' && MEMBER.test(change.what) ? 'additions' : 'others';
  });
  // Further changes that replace no value belong to the additions.
  const parts =
    additions.length > 0 && actionOf([...additions, ...others]) === 'add'
      ? [[...additions, ...others]]
      : [additions, others];
  const findings = [
    ...(removals.length > 0 ? [removalOf(event, removals, verbosity)] : []),
    ...parts.flatMap((part) => (part.length > 0 ? changeOf(event, part, verbosity) : [])),
    ...(event.changes.length === 0 ? [changeOf(event, [], verbosity)] : []),
  ];
  return findings.map((each, at) => ({ ...each, alert, ...(at === findings.length - 1 && details) }));
}

/** A title of the user's own may not name what the task changes. */
function withSubject(event: TaskEvent): TaskEvent {
  const subject = event.review?.subject;
  if (subject === undefined || event.task.includes(subject)) return event;
  return { ...event, task: subject, label: `${labelOf(event)}: ${subject}` };
}

function removalOf(event: TaskEvent, removals: readonly Change[], verbosity: number): Finding {
  const isInline = removals.length <= MAX_INLINE;
  const changes = removals.map((change, at) => {
    if (change.to !== 'removed' || !change.from) return withoutPresence(change);
    const isContinued = isInline && change.what === 'contents' && removals[at - 1]?.what === 'contents';
    return { what: isContinued ? change.from : nameOfLoss(change.what, change.from) };
  });
  // A directory counts once, whatever it contains.
  const amounts = removals.map(({ what, from = '' }) =>
    what === 'contents' ? 0 : Number(REST.exec(from)?.[1] ?? 1),
  );
  const label = verbosity > 0 ? labelOf(event) : labelOf(event).replace(/ absent(?=(?: \(on \S+\))?$)/, '');
  return {
    kind: 'remove',
    amount: amounts.reduce((sum, each) => sum + each) || 1,
    // A title that is said to state the whole change may still not name what goes.
    text: describeTask(
      { ...event, label, changes: isInline ? changes : [], selfExplanatory: false },
      verbosity,
    ),
    items: isInline
      ? undefined
      : changes.flatMap((each) => describeChanges([each], { title: label, isVerbose: true }) || []),
  };
}

function nameOfLoss(what: string, name: string): string {
  if (REST.test(name)) return `… ${name}`;
  return what === 'contents' ? `including ${name}` : `${what} ${name}`;
}

function changeOf(event: TaskEvent, given: readonly Change[], verbosity: number): Finding {
  // The title of a link has its new target.
  const changes = given.map((change) =>
    change.what === 'target' && /^link .* \u2192 /.test(labelOf(event))
      ? { ...change, what: 'link' }
      : change,
  );
  // A removal whose changes do not say so, as for an Ansible module or a custom type.
  const kind = event.review?.removes && !event.changes.some(isRemoval) ? 'remove' : actionOf(given);
  const text = describeTask(
    { ...event, changes: kind === 'add' ? changes.map(withoutPresence) : changes },
    verbosity,
  );
  // The kind says that the command runs, and that the link is new.
  return {
    kind,
    amount: new Set(given.flatMap(({ what }) => MEMBER.exec(what)?.[1] ?? [])).size || 1,
    text: text.replace(kind === 'run' ? /(?<= \u2014 )run: / : / \u2014 currently absent$/, ''),
  };
}

/** The kind of the line already says `absent → present`, or the reverse. */
function withoutPresence(change: Change): Change {
  const isPresence = [change.from, change.to].every((each) => each === 'absent' || each === 'present');
  return isPresence ? { what: change.what } : change;
}

function newArguments(event: TaskEvent): string | undefined {
  if (!event.preview) return undefined;
  const title = ` ${labelOf(event).replaceAll(/[:,] /g, ' ')} `;
  const isRepeated = (line: string) => {
    if (
      !event.selfExplanatory &&
      event.changes.some(({ what, to }) => line === `  ${what}: ${to}` && line.length < MAX_VALUE)
    )
      return true;
    const value = ARGUMENT_OF_TITLE.exec(line)?.[1];
    return value !== undefined && title.includes(` ${value.replaceAll(/[:,] /g, ' ')} `);
  };
  return event.preview
    .split('\n')
    .filter((line) => !isRepeated(line))
    .join('\n');
}
