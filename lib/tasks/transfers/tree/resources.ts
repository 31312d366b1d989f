import { readFileSync } from 'node:fs';
import { pendingStates } from '../../../model/resources/predicted.ts';
import type { Resource } from '../../../model/resources/resource.ts';
import type { Pending } from '../../../model/task.ts';
import { withOctalMode } from '../../files/support/attributes.ts';
import { exists, newEntry } from '../../files/support/entry.ts';
import { fingerprint } from '../../support/fingerprint.ts';
import { pathAfter, pathResource, pathStates, typeAfter } from '../../support/path-resource.ts';
import { hostPath } from '../../support/paths.ts';
import { isParent, willExist } from '../../support/pending.ts';
import { type Comparison, compare } from './compare.ts';
import { excluder } from './exclude.ts';
import { defaultMode, type SourceEntry } from './source.ts';
import { type Found, shownText, type TreeState } from './state.ts';
import { namedAttributes, type TreeWant, wantedAttributes } from './want.ts';

/** One resource for each entry. */
export function treeResources(want: TreeWant, source: readonly SourceEntry[]): readonly Resource[] {
  const names = new Set(source.map(({ name }) => name));
  const isExcluded = excluder(want.exclude);
  const removes: Resource['removes'] = (id, { type }) => {
    const name = nameIn(want, id);
    return name !== undefined && !names.has(name) && !isExcluded(name, type === 'directory');
  };
  return source.map((entry) => {
    const { name, type } = entry;
    const content = type === 'file' ? fingerprint(entry.content) : entry.content;
    const own = pathResource(
      pathOf(want, name),
      { exists: true, type, content },
      namedAttributes(want, entry),
    );
    return name === '.' && want.delete ? { ...own, removes } : own;
  });
}

/** The checksums and modes of the files, and what is removed. */
export function treeLeaves(
  state: TreeState,
  want: TreeWant,
  source: readonly SourceEntry[],
): readonly Resource[] {
  const gone = compare(state, want, source).removals.filter(({ name }) => !state.found.has(name));
  return [
    ...gone.map(({ name }) => pathResource(pathOf(want, name), { exists: false })),
    ...source
      .filter(({ type }) => type === 'file')
      .map((file) => {
        const now = state.found.get(file.name)?.entry;
        const named = wantedAttributes(want, file, now ?? newEntry('file', 0o644));
        const left = pathResource(
          pathOf(want, file.name),
          { sha256: file.content },
          !now && file.secrecy ? withOctalMode(namedAttributes(want, file), defaultMode(file)) : named,
        );
        if (state.found.get(file.name)?.content === file.content) return { ...left, isUnchanged: true };
        return { ...left, readText: () => shortText(want, file) };
      }),
  ];
}

function shortText({ source }: TreeWant, { name, size, decrypted }: SourceEntry): string | undefined {
  return shownText(size, () => decrypted?.bytes ?? readFileSync(`${source}/${name}`));
}

/** Only the entries that a change touches: the others need no record. */
export function treeTouches({ updates, removals }: Comparison, want: TreeWant): readonly Resource[] {
  return [
    ...removals.map(({ name }) => pathResource(pathOf(want, name), { exists: false })),
    ...updates.map(({ wanted: { name, type }, isWritten, replaces }) =>
      pathResource(pathOf(want, name), !isWritten ? {} : replaces ? { exists: false } : { type }),
    ),
  ];
}

/** The state of a tree after the earlier tasks that are not applied yet. */
export function treeAfter(
  now: TreeState,
  want: TreeWant,
  source: readonly SourceEntry[],
  pending: readonly Pending[],
): TreeState {
  const found = source.flatMap(({ name }) => {
    const after = foundAfter(pending, pathOf(want, name), now.found.get(name));
    if (name === '.' && after?.type === 'link')
      throw new Error(`what the link ${want.path} leads to is not known yet`);
    return after ? [[name, after] as const] : [];
  });
  const made = pendingStates(pending, 'file').flatMap(({ id, state }) => {
    const name = nameIn(want, id);
    return name && state.type ? [[name, state.type === 'directory'] as const] : [];
  });
  const listed = [...now.listed, ...made].filter(([name]) => willExist(pending, pathOf(want, name), true));
  return { ...now, found: new Map(found), listed: new Map(listed) };
}

function foundAfter(pending: readonly Pending[], path: string, now: Found | undefined): Found | undefined {
  if (typeAfter(pending, path) === 'link')
    return {
      type: 'link',
      entry: newEntry('file', 0o777),
      content: pathStates(pending, path).at(-1)?.content,
    };
  const before = {
    entry: now?.entry ?? ({ kind: 'absent' } as const),
    sha256: now?.content,
    text: now?.text,
  };
  const { entry, sha256, text } = pathAfter(pending, path, before);
  if (exists(entry)) return entry === now?.entry ? now : { type: entry.kind, entry, content: sha256, text };
  return isParent(pending, path) ? { type: 'directory', entry: newEntry('directory', 0o755) } : undefined;
}

function pathOf({ path }: TreeWant, name: string): string {
  return hostPath(`${path}${name.slice(1)}`);
}

function nameIn({ path }: TreeWant, other: string): string | undefined {
  const root = hostPath(path);
  return other.startsWith(`${root}/`) ? `.${other.slice(root.length)}` : undefined;
}
