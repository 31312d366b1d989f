import { posix } from 'node:path';
import type { Change } from '../../model/task.ts';
import { groupBy } from '../../util/group-by.ts';
import { type Script, sh } from '../../util/sh.ts';
import { exposedSecret } from './access.ts';
import { replacementsOf, taskKeys } from './dependents.ts';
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
  /** Whether restoring it needs a copy that the records lack. */
  readonly lacksCopy: boolean;
}

const NO_COPY = 'no copy was kept: it had a secret, or was too large, or the disk was nearly full';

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
  /** The steps of each path, oldest first. */
  readonly #histories = new Map<string, Step[]>();
  /** The paths whose old content has no copy, with their old state if it is known. */
  readonly #missing = new Map<string, Node | undefined>();
  /** The paths that skip an intermediate content without a copy, and its attributes. */
  readonly #skipping = new Set<string>();
  readonly #current: Map<string, Node>;
  readonly #children = new Map<string, Set<string>>();
  /** The files with hard links that come back as a new inode. */
  readonly #copied = new Map<string, Node>();

  /** @param held why a path of an entry must stay, although it could go back */
  constructor(recorded: Recorded, now: Now, held: Held) {
    this.#recorded = recorded;
    this.#current = new Map(now.nodes);
    for (const path of now.children) this.#siblings(path).add(path);
    const histories = this.#histories;
    for (const entry of recorded.entries) {
      const steps = this.#stepsOf(entry, now);
      this.#steps.set(entry, steps);
      for (const [path, step] of steps) histories.set(path, [...(histories.get(path) ?? []), step]);
    }
    for (const [path, history] of histories) this.#judge(path, history, now.nodes.get(path));
    for (const [entry, steps] of this.#steps)
      for (const path of steps.keys()) {
        const why = this.#due.has(path) && held(entry, path);
        if (why) this.#hold(path, why);
      }
    if (!recorded.isForced) this.#holdDependents(now);
    this.#protectSecrets(now);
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

  /** Holds every path whose rollback would leave neither the old nor the new state. */
  #holdDependents(now: Now): void {
    const hold = (path: string, why: string | undefined) => {
      if (why && this.#due.has(path)) this.#hold(path, `${why}; --force takes it back anyway`);
    };
    const oldState = (path: string) => this.#histories.get(path)?.[0]?.before;
    const replaces = replacementsOf(this.#missing, this.#recorded, now);
    for (const path of this.#due) hold(path, replaces(path, oldState(path)));
    const tasks = [...this.#steps].flatMap(([entry, steps]) => [
      ...groupBy([...steps.keys(), ...entry.before.unlisted], taskKeys(entry)).values(),
    ]);
    // A held path can hold further paths. Each pass but the last one shrinks the set of due paths.
    for (let size = -1; size !== this.#due.size; ) {
      size = this.#due.size;
      const staying = new Set([...this.#missing.keys(), ...this.held]);
      for (const paths of tasks) {
        const cause = paths.find((path) => staying.has(path));
        for (const path of paths)
          hold(path, cause && `its task also changed ${cause}, which can't be restored`);
      }
      // Only names are compared, because a target may lead through further links.
      const absent = [...staying].filter((path) => !now.nodes.has(path) && !now.unlisted.includes(path));
      const names = new Set(absent.map((path) => posix.basename(path)));
      for (const path of this.#due) {
        const target = oldState(path)?.target;
        if (target && names.has(posix.basename(target)))
          hold(path, `its old target ${target} can't be restored`);
      }
    }
  }

  /** Refuses attributes that would give more users access to a secret that stays. */
  #protectSecrets({ nodes, secrets }: Now): void {
    const isReplaced = (path: string) =>
      this.#due.has(path) && this.#histories.get(path)?.some((step) => step.isRewritten && !step.lacksCopy);
    const staying = new Map([...secrets].filter(([path]) => !isReplaced(path)));
    for (const path of this.#due) {
      const now = nodes.get(path);
      const exposed = this.#histories
        .get(path)
        ?.map(({ before }) => now && before && exposedSecret(path, now, before, staying))
        .find(Boolean);
      if (exposed)
        this.#leave(this.refused, path, `its old owner or mode would expose the secret in ${exposed}`);
    }
  }

  #hold(path: string, why: string): void {
    this.#leave(this.refused, path, why);
    this.held.push(path);
  }

  #stepsOf({ name, before, after }: RecordedEntry, now: Now): ReadonlyMap<string, Step> {
    const unlisted = [...before.unlisted, ...(after?.unlisted ?? []), ...now.unlisted];
    for (const path of unlisted)
      this.lost.set(path, 'it has too many files, or some that could not be listed');
    for (const path of before.unlisted) this.#missing.set(path, undefined);
    const steps = new Map<string, Step>();
    for (const path of new Set([...before.nodes.keys(), ...(after ?? now).nodes.keys()])) {
      if (unlisted.some((folder) => isBelow(path, folder))) continue;
      if (after === undefined && !before.nodes.has(path)) continue;
      const [was, is] = [before.nodes.get(path), (after ?? now).nodes.get(path)];
      if (was === undefined && isBystander(path, is, before.nodes)) continue;
      const isRewritten =
        typeOf(was) !== typeOf(is) || (was?.hasContent === true && !hasSameContent(was, is));
      if (!isRewritten && hasSameAttributes(was, is)) continue;
      const lacksCopy =
        isRewritten &&
        was !== undefined &&
        typeOf(was) !== 'directory' &&
        !this.#recorded.copies.has(`${name}.old${path}`);
      if (path.includes('\ufffd')) this.lost.set(path, 'its name is not UTF-8');
      else if (after === undefined)
        this.refused.set(path, 'its change was cut off, so what the run left is not known');
      else steps.set(path, { before: was, after: is, isRewritten, lacksCopy });
      if (lacksCopy && !steps.has(path)) this.#missing.set(path, was);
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
    const first = history.find((step) => step.isRewritten);
    if (!first?.lacksCopy || hasSameContent(first.before, now)) return;
    this.#missing.set(path, first.before);
    if (this.#due.has(path)) this.#leave(this.lost, path, NO_COPY);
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
    if (isRewritten) this.#skipping.delete(path);
    if (this.#skipping.has(path)) return [];
    if (!isNew && hasSameAttributes(was, now)) return [];
    const parent = posix.dirname(path);
    if (this.refused.has(parent) && typeOf(this.#current.get(parent)) !== 'directory')
      return this.#leave(this.refused, path, 'its directory stays as it is');
    const copy = isNew && typeOf(was) !== 'directory' ? `${name}.old${path}` : undefined;
    if (copy && !this.#recorded.copies.has(copy)) {
      this.#skipping.add(path);
      return [];
    }
    if (copy && !this.#isEmpty(path)) return [];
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
