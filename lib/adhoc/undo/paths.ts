import { posix } from 'node:path';
import type { Change } from '../../model/task.ts';
import { groupBy } from '../../util/group-by.ts';
import { type Script, sh } from '../../util/sh.ts';
import type { Now, Recorded, RecordedEntry } from './read.ts';
import { describeNode, hasSameContent, type Node, typeOf } from './states.ts';
import type { Held } from './together.ts';

/** One thing that undo does. */
export interface Action {
  readonly change: Change;
  readonly script: Script;
}

/** What one entry has done to a path. */
interface Step {
  readonly before: Node | undefined;
  readonly after: Node | undefined;
  /** Whether more than the attributes has changed. */
  readonly isRewritten: boolean;
}

const hasSameAttributes = (one: Node | undefined, other: Node | undefined) =>
  describeNode(one) === describeNode(other);
const isBelow = (path: string, folder: string) => path === folder || path.startsWith(`${folder}/`);

/** Whether a new file is another program's: it has appeared below a directory while that only got its owner or mode. */
function isBystander(path: string, node: Node | undefined, before: ReadonlyMap<string, Node>): boolean {
  if (node?.hasContent !== false || typeOf(node) === 'directory') return false;
  for (let above = posix.dirname(path); above !== '/'; above = posix.dirname(above))
    if (before.has(above)) return true;
  return false;
}

/** Works out how the paths of a run go back, entry by entry from the last, on a model of the host. */
export class PathPlan {
  /** Paths that somebody has changed since the run, and why they stay. */
  readonly refused = new Map<string, string>();
  /** Paths without a usable record. */
  readonly lost = new Map<string, string>();
  /** The refused paths that stay only because of others. */
  readonly held: string[] = [];
  readonly #recorded: Recorded;
  readonly #steps = new Map<RecordedEntry, ReadonlyMap<string, Step>>();
  /** The paths that must go back. */
  readonly #due = new Set<string>();
  readonly #current: Map<string, Node>;
  readonly #children = new Map<string, Set<string>>();
  /** The files with hard links that come back as a new inode. */
  readonly #copied = new Map<string, Node>();

  /** @param held why a path of an entry must stay, although it could go back */
  constructor(recorded: Recorded, now: Now, held: Held) {
    this.#recorded = recorded;
    this.#current = new Map(now.nodes);
    for (const path of now.children) this.#siblings(path).add(path);
    const histories = new Map<string, Step[]>();
    for (const entry of recorded.entries) {
      const steps = this.#stepsOf(entry, now);
      this.#steps.set(entry, steps);
      for (const [path, step] of steps) histories.set(path, [...(histories.get(path) ?? []), step]);
    }
    for (const [path, history] of histories) this.#judge(path, history, now.nodes.get(path));
    for (const [entry, steps] of this.#steps)
      for (const path of steps.keys()) {
        const why = this.#due.has(path) && this.#hasCopy(entry, path) && held(entry, path);
        if (!why) continue;
        this.#leave(this.refused, path, why);
        this.held.push(path);
      }
  }

  /** The actions for an entry. Call it for the last entry first. */
  actionsOf(entry: RecordedEntry): readonly Action[] {
    const steps = [...(this.#steps.get(entry) ?? [])]
      .filter(([path]) => this.#due.has(path))
      .sort(([one], [other]) => (one < other ? -1 : 1));
    const drops = steps.toReversed().flatMap(([path, { before }]) => (before ? [] : this.#drop(path)));
    const puts = steps.flatMap(([path, step]) =>
      step.before ? this.#put(entry, path, step.before, step) : [],
    );
    return [...drops, ...puts];
  }

  /** Whether the records have all that it takes to put the path back. */
  #hasCopy(entry: RecordedEntry, path: string): boolean {
    const { before, isRewritten } = this.#steps.get(entry)?.get(path) ?? {};
    const needsCopy = isRewritten && before !== undefined && typeOf(before) !== 'directory';
    return !needsCopy || this.#recorded.copies.has(`${entry.name}.old${path}`);
  }

  #stepsOf({ before, after }: RecordedEntry, now: Now): ReadonlyMap<string, Step> {
    const unlisted = [...before.unlisted, ...(after?.unlisted ?? []), ...now.unlisted];
    for (const path of unlisted)
      this.lost.set(path, 'it has too many files, or some that could not be listed');
    const steps = new Map<string, Step>();
    for (const path of new Set([...before.nodes.keys(), ...(after ?? now).nodes.keys()])) {
      if (unlisted.some((folder) => isBelow(path, folder))) continue;
      if (after === undefined && !before.nodes.has(path)) continue;
      const [was, is] = [before.nodes.get(path), (after ?? now).nodes.get(path)];
      if (was === undefined && isBystander(path, is, before.nodes)) continue;
      const isRewritten =
        typeOf(was) !== typeOf(is) || (was?.hasContent === true && !hasSameContent(was, is));
      if (!isRewritten && hasSameAttributes(was, is)) continue;
      if (path.includes('\ufffd')) this.lost.set(path, 'its name is not UTF-8');
      else if (after === undefined)
        this.refused.set(path, 'its change was cut off, so what the run left is not known');
      else steps.set(path, { before: was, after: is, isRewritten });
    }
    return steps;
  }

  /** A path goes back only from a state that the run has given it. An undo that was interrupted leaves such a state, too. */
  #judge(path: string, history: readonly Step[], now: Node | undefined): void {
    const isRewritten = history.some((step) => step.isRewritten);
    const is = (node: Node | undefined) =>
      hasSameAttributes(node, now) && (!isRewritten || hasSameContent(node, now));
    if (is(history[0]?.before) || this.refused.has(path)) return;
    if (is(history.at(-1)?.after) || history.some(({ before }) => is(before))) this.#due.add(path);
    else this.refused.set(path, 'it has changed since the run');
  }

  #drop(path: string): readonly Action[] {
    const now = this.#current.get(path);
    if (now === undefined || !this.#isEmpty(path)) return [];
    this.#current.delete(path);
    this.#siblings(path).delete(path);
    return [{ change: { what: path, from: typeOf(now), to: 'absent' }, script: sh`drop ${path}` }];
  }

  #put({ name }: RecordedEntry, path: string, was: Node, { isRewritten }: Step): readonly Action[] {
    const now = this.#current.get(path);
    const isNew = typeOf(was) !== typeOf(now) || (isRewritten && !hasSameContent(was, now));
    if (!isNew && hasSameAttributes(was, now)) return [];
    const parent = posix.dirname(path);
    if (this.refused.has(parent) && typeOf(this.#current.get(parent)) !== 'directory')
      return this.#leave(this.refused, path, 'its directory stays as it is');
    const copy = isNew && typeOf(was) !== 'directory' ? `${name}.old${path}` : undefined;
    if (copy && !this.#recorded.copies.has(copy)) {
      this.lost.set(path, 'no copy was kept: it had a secret, or was too large, or the disk was nearly full');
      return [];
    }
    if (copy && !this.#isEmpty(path)) return [];
    this.lost.delete(path);
    this.#current.set(path, isNew || !now ? was : { ...now, mode: was.mode, uid: was.uid, gid: was.gid });
    this.#siblings(path).add(path);
    const from = copy ? [`${this.#recorded.folder}/${copy}`, ...(was.sha256 ? [was.sha256] : [])] : [];
    const change = hasSameAttributes(was, now)
      ? { what: path, to: was.target === undefined ? 'old content' : `link to ${was.target}` }
      : { what: path, from: describeNode(now), to: `${describeNode(was)}${copy ? ', old content' : ''}` };
    const isApart = copy !== undefined && was.inode !== undefined && was.inode !== now?.inode;
    if (isApart && was.links > 1) this.#copied.set(path, was);
    const script = sh`apart=${isApart ? '1' : ''}; put ${path} ${was.mode} ${was.uid} ${was.gid} ${from}`;
    return [{ change, script }];
  }

  /** The files that come back without some of their hard links. Read it after all actions. */
  get unlinked(): readonly string[] {
    return [...groupBy([...this.#copied], ([, { inode = '' }]) => inode).values()].flatMap((twins) =>
      twins.flatMap(([path, { links }]) => (twins.length < links ? path : [])),
    );
  }

  /** Refuses a directory that has something which stays. */
  #isEmpty(path: string): boolean {
    const [child] = this.#children.get(path) ?? [];
    if (child !== undefined) this.#leave(this.refused, path, `it contains ${posix.basename(child)}`);
    return child === undefined;
  }

  #leave(list: Map<string, string>, path: string, why: string): readonly Action[] {
    list.set(path, why);
    this.#due.delete(path);
    return [];
  }

  #siblings(path: string): Set<string> {
    const all = this.#children.get(posix.dirname(path)) ?? new Set();
    this.#children.set(posix.dirname(path), all);
    return all;
  }
}
