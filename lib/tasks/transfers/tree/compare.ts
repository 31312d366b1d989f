import { readFileSync } from 'node:fs';
import { posix } from 'node:path';
import { parentsOf } from '../../../model/resources/resource.ts';
import type { Change } from '../../../model/task.ts';
import { escapeBytes } from '../../../util/text/bytes.ts';
import { attributeChanges } from '../../files/support/attributes.ts';
import { isPrivate } from '../../files/support/entry.ts';
import { excluder } from './exclude.ts';
import { folderOf, type SourceEntry } from './source.ts';
import { type Found, MAX_TEXTS, shownText, type TreeState } from './state.ts';
import { type TreeWant, wantedAttributes } from './want.ts';

/** An entry of the source that the host must get, or whose attributes differ. */
export interface Update {
  readonly wanted: SourceEntry;
  /** What the host has, if that has the same type. */
  readonly now: Found | undefined;
  /** The type of what else is in its place. */
  readonly replaces?: string | undefined;
  readonly isWritten: boolean;
  readonly attributes: readonly Change[];
}

export interface Removal {
  readonly name: string;
  readonly isDirectory: boolean;
  /** It must go before the new entries can take their places. */
  readonly isInTheWay: boolean;
}

export interface Comparison {
  readonly updates: readonly Update[];
  /** Each directory after its contents. */
  readonly removals: readonly Removal[];
}

/** Throws if something is in the way that the task may not remove. */
export function compare(state: TreeState, want: TreeWant, source: readonly SourceEntry[]): Comparison {
  const updates: Update[] = [];
  const folders = new Set(['']);
  const obstacles = new Set<string>();
  for (const wanted of source) {
    const { name, type } = wanted;
    // What was found through a link that is replaced does not count.
    const found = folders.has(folderOf(name)) ? state.found.get(name) : undefined;
    if (found?.type !== type) {
      if (found && [type, found.type].includes('directory')) obstacles.add(name);
      updates.push({ wanted, now: undefined, replaces: found?.type, isWritten: true, attributes: [] });
      continue;
    }
    if (type === 'directory') folders.add(name);
    const isWritten = found.content !== wanted.content;
    const attributes = attributeChanges(found.entry, wantedAttributes(want, wanted, found.entry));
    if (isWritten || attributes.length > 0) updates.push({ wanted, now: found, isWritten, attributes });
  }
  const removals = want.delete ? removalsOf(state, want, source, obstacles) : [];
  for (const { name } of removals) obstacles.delete(name);
  const blocked = updates.find(({ wanted }) => obstacles.has(wanted.name));
  if (blocked) throw inTheWay(want, blocked);
  return { updates, removals };
}

function removalsOf(
  { listed, mounts }: TreeState,
  want: TreeWant,
  source: readonly SourceEntry[],
  obstacles: ReadonlySet<string>,
): readonly Removal[] {
  const isExcluded = excluder(want.exclude);
  const spared = [...mounts, ...[...listed].filter((each) => isExcluded(...each)).map(([name]) => name)];
  const kept = new Set([
    ...source.map(({ name }) => name).filter((name) => !obstacles.has(name)),
    ...spared,
    ...spared.flatMap(parentsOf),
  ]);
  return [...listed]
    .filter(([name]) => !kept.has(name))
    .sort(([a], [b]) => (a < b ? 1 : -1))
    .map(([name, isDirectory]) => ({
      name,
      isDirectory,
      isInTheWay: [name, ...parentsOf(name)].some((each) => obstacles.has(each)),
    }));
}

function inTheWay(want: TreeWant, { wanted, replaces }: Update): Error {
  const follow = replaces === 'link' && !want.follow ? ', or follow: true to write through it' : '';
  const advice = want.delete
    ? 'it contains an excluded path or a mount point, so move it away'
    : `remove it, or set delete: true to replace it${follow}`;
  return new Error(
    `${posix.join(want.path, wanted.name)} is not a ${wanted.type}, as in the source: ${advice}`,
  );
}

/** Names every path that changes. */
export function changesOf({ updates, removals }: Comparison, want: TreeWant): readonly Change[] {
  const shown = (name: string) => escapeBytes(name.slice(2)) || want.path;
  let texts = 0;
  const textOf = ({ wanted: { name, type, size, decrypted }, now }: Update): Pick<Change, 'text'> => {
    const before = now ? now.text : '';
    if (type !== 'file' || decrypted || before === undefined || texts++ >= MAX_TEXTS) return {};
    const after = shownText(size, () => readFileSync(`${want.source}/${name}`));
    return after === undefined
      ? {}
      : {
          text: {
            before,
            after,
            path: posix.join(want.path, name),
            ...(now && isPrivate(now.entry) && { isPrivate: true }),
          },
        };
  };
  const written = ({ wanted: { name, type, content }, now, replaces = 'absent' }: Update): Change => {
    if (type === 'link') return { what: `link ${shown(name)}`, from: now?.content ?? replaces, to: content };
    return now
      ? { what: `content of ${shown(name)}` }
      : { what: `${type} ${shown(name)}`, from: replaces, to: 'present' };
  };
  return [
    ...removals.map(({ name, isDirectory }) => ({
      what: `${isDirectory ? 'directory' : 'file'} ${shown(name)}`,
      from: 'present',
      to: 'absent',
    })),
    ...updates.flatMap((update) => [
      ...(update.isWritten ? [{ ...written(update), ...textOf(update) }] : []),
      ...update.attributes.map((change) => ({
        ...change,
        what: `${change.what} of ${shown(update.wanted.name)}`,
      })),
    ]),
  ];
}
