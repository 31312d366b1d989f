// Describes changes for people.
import type { Change } from '../../model/task.ts';
import { withoutSecrets } from '../../util/secrets/redact.ts';
import { changesByKey, differingPart, MAX_VALUE } from './long-values.ts';
import { oneLine, withoutBulk } from './text.ts';

/** A task with more changes shows only some examples. */
const MAX_CHANGES = 30;
const EXAMPLES = 3;
const PACKAGE = /^package /;

interface Wording {
  /** The title that precedes the description. The description does not repeat it, and may therefore be empty. */
  readonly title?: string | undefined;
  /** Whether the changes were made, rather than predicted. */
  readonly isDone?: boolean;
  /** Whether long values are shown in full. */
  readonly isVerbose?: boolean;
}

/** `mode 0644 → 0600, content`. */
export function describeChanges(given: readonly Change[], wording: Wording = {}): string {
  const changes = wording.isVerbose ? given : given.flatMap(changesByKey);
  if (changes.length > MAX_CHANGES) return describeMany(changes);
  const groups = Map.groupBy(changes, ({ what, from, to }) => JSON.stringify([from ?? [what], to]));
  const merged = [...groups.values()].flatMap((group, index) =>
    group.slice(0, 1).map((first) => {
      const names = group.map(({ what }) => (group.length > 1 ? what.replace(PACKAGE, '') : what));
      // A change without its name would seem to belong to the one before it.
      const own = index === 0 ? wording : { ...wording, title: undefined };
      return describeChange(first, oneLine(names.join(', ')), own);
    }),
  );
  return merged.filter(Boolean).join(groups.size < changes.length ? '; ' : ', ');
}

/** Describes changes that do not come from an event. It masks secrets first, because a shortened secret is not recognized. */
export function describeUnmasked(changes: readonly Change[], title?: string): string {
  const mask = (text?: string) => text && withoutSecrets(text);
  return describeChanges(
    changes.map(({ what, from, to }) => ({ what, from: mask(from), to: mask(to) })),
    { title: mask(title) },
  );
}

function describeMany(changes: readonly Change[]): string {
  if (!changes.every(({ what }) => PACKAGE.test(what)))
    return `${describeChanges(changes.slice(0, EXAMPLES))} and ${changes.length - EXAMPLES} more changes (--output json has all)`;
  const names = changes.map(
    ({ what, to }) => oneLine(what).replace(PACKAGE, '') + (to === 'absent' ? ' (removed)' : ''),
  );
  return `${changes.length} packages: ${names.join(', ')}`;
}

function describeChange(change: Change, name: string, { title = '', isDone, isVerbose }: Wording): string {
  const { what } = change;
  const [from, to] = [change.from, change.to].map((text) => text && oneLine(text));
  const guard = from === 'not done' ? openGuard(what, to ?? '') : undefined;
  if (guard !== undefined) return `run: ${guard}`;
  const value = (text: string, other?: string) =>
    (isVerbose ? withoutBulk(text) : differingPart(text, other)) || '(empty)';
  const isSubject = isSubjectOf(title, name);
  const isGoalShown = isSubject && to !== undefined && ` ${title} `.includes(` ${to} `);
  if (from === undefined) {
    // The status already says that a command or a handler runs.
    if (to === undefined) return isSubject || (title && what === 'run') ? '' : name;
    if (isGoalShown || (title && what === 'pending' && to === 'run')) return '';
    return isSubject ? value(to) : `${name} → ${value(to)}`;
  }
  if (from === 'link' && to === 'present')
    return `${isSubject ? '' : `${name} `}${isDone ? 'was' : 'currently'} a link`;
  const isServiceState = what === 'running' && (to === 'started' || to === 'stopped');
  const isNamed = !(isSubject || isServiceState || name === from || name === to);
  const label = isNamed ? `${name}${from.includes(' ') || name.includes(', ') ? ':' : ''} ` : '';
  if (isDone && from === 'absent' && (to === 'present' || isGoalShown))
    return label + (PACKAGE.test(what) ? 'installed' : 'added');
  if (isDone && from === 'present' && to === 'absent') return `${label}removed`;
  if (isGoalShown && from.length <= MAX_VALUE) return `${isDone ? 'was' : 'currently'} ${value(from)}`;
  // A rewritten text block names only the line that it loses.
  const missing = what === 'block' ? 'new content' : 'none';
  return `${label}${value(from, to)} → ${to === undefined ? missing : value(to, from)}`;
}

/** Whether the title is about exactly this: it has the name before any colon, and not as one item of a list. */
function isSubjectOf(title: string, name: string): boolean {
  const around = ` ${title.split(': ')[0]} `.split(` ${name} `);
  return around.length > 1 && !/, | and /.test(around.join(' '));
}

/** Why a guard lets a command run. */
function openGuard(guard: string, goal: string): string | undefined {
  if (guard === 'creates') return goal.replace(/ exists$/, ' is missing');
  if (guard === 'removes') return goal.replace(/ does not exist$/, ' exists');
  return guard === 'unless' ? 'its "unless" does not hold' : undefined;
}
