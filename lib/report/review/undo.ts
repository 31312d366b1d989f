// The review of a rollback: one line for each path or value.
import type { Change } from '../../model/task.ts';
import { describeChanges } from '../text/changes.ts';
import { oneLine, plural } from '../text/text.ts';
import type { Finding } from './finding.ts';
import { entriesOf, inOrder } from './group.ts';
import { type Look, sectionLines } from './lines.ts';

/** What undo does, or has done, on one host. */
export interface HostRollback {
  readonly host: string;
  readonly changes: readonly Change[];
  readonly handlers: readonly string[];
  /** The paths and values that stay, each with its reason. */
  readonly refused: readonly string[];
  /** The changes that undo does not cover. */
  readonly lost: readonly string[];
  /** The further tasks of the rollback, such as those of a handler. */
  readonly others?: readonly Finding[];
}

/** A directory that comes or goes with more paths than this, such as a clone, has one line for all of them without `-v`. */
const MAX_CONTENTS = 20;
/** A path's type, owner and mode in a change. */
const NODE = /^(file|directory|link|special file) (\d+:\d+) (\d{4})(, old content)?$/;
/** Larger than the number of lines of one kind. */
const GROUP_SIZE = 1e7;

export function rollbackLines(rollbacks: readonly HostRollback[], look: Look): readonly string[] {
  const findings = rollbacks.flatMap(({ host, changes, handlers, refused, lost, others = [] }) => {
    const listed = (kind: Finding['kind'], texts: readonly string[]) =>
      texts.map((text): Finding => ({ kind, text: oneLine(text) }));
    const groups = [
      changeFindings(changes, look.verbosity),
      others,
      listed('handler', handlers),
      listed('keep', refused),
      listed('lost', lost),
    ];
    return groups.flatMap((group, rank) =>
      group.map((finding, at) => ({ ...finding, host, position: rank * GROUP_SIZE + at })),
    );
  });
  if (findings.length === 0) return [];
  const hosts = [...new Set(rollbacks.map(({ host }) => host))];
  return sectionLines({ title: 'rollback', hosts, entries: inOrder(entriesOf(findings)) }, look);
}

function changeFindings(changes: readonly Change[], verbosity: number): readonly Finding[] {
  const isWhole = ({ from = '', to = '' }: Change) =>
    (from === 'directory' && to === 'absent') || (from === 'absent' && to.startsWith('directory '));
  const directories = new Set(verbosity > 0 ? [] : changes.filter(isWhole).map(({ what }) => what));
  const topOf = ({ what }: Change) =>
    [...what.matchAll(/(?<=.)\//g)]
      .map(({ index }) => what.slice(0, index))
      .find((path) => directories.has(path));
  const contents = Map.groupBy(changes, topOf);
  const sizeOf = (path: string | undefined) => (path === undefined ? 0 : (contents.get(path)?.length ?? 0));
  return changes
    .filter((change) => sizeOf(topOf(change)) <= MAX_CONTENTS)
    .map((change) => {
      const { kind, text } = findingOf(change, verbosity);
      const size = sizeOf(change.what);
      return { kind, text: size > MAX_CONTENTS ? `${text} — with ${plural(size, 'path')} in it` : text };
    });
}

function findingOf(change: Change, verbosity: number): Finding {
  const { from = '', to = '' } = change;
  const what = oneLine(change.what);
  const isPath = what.startsWith('/');
  if (isPath && to === 'absent') return { kind: 'remove', text: `${from} ${what}` };
  const [now, original] = [from, to].map((text) => (isPath ? NODE.exec(text) : null));
  if (original && from === 'absent') return { kind: 'recreate', text: `${original[1]} ${what}` };
  if (original && now) {
    // A link has no mode of its own.
    const names = now[1] === 'link' || original[1] === 'link' ? ['type', 'owner'] : ['type', 'owner', 'mode'];
    const attributes = names.flatMap((name, at) =>
      now[at + 1] === original[at + 1] ? [] : `${name} ${now[at + 1]} → ${original[at + 1]}`,
    );
    const parts = [...(original[4] ? ['old content'] : []), ...attributes];
    return { kind: 'restore', text: `${what} — ${parts.join(', ')}` };
  }
  const values = describeChanges([{ ...change, what: 'it' }], { title: 'it', isVerbose: verbosity > 0 });
  return { kind: to === 'absent' ? 'remove' : 'restore', text: [what, values].filter(Boolean).join(' — ') };
}
