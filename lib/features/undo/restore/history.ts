// Derives from the records what a run did to each path and each value. It does not look at the current state.

import { parentsOf } from '../../../model/resources/resource.ts';
import { RECORDS_UPDATE } from '../../../model/results/events.ts';
import { isPruningRecord } from '../../pruning/location.ts';
import type { StoredHandler, StoredValue } from '../store/format.ts';
import { handlerId, inRunOrder } from '../store/handler-order.ts';
import { hasSameAttributes, hasSameContent, type Node, typeOf } from '../store/parse-snapshot.ts';
import type { RecordedEntry, Records } from './read.ts';

/** Formats 1 and 2 have only the title of a task whose path contained a secret. */
const MASKED_PATH = /^"(?:file|template|link|directory|tree|archive|download|git|line) .*\*\*\*/;

/** One task of the run. */
export interface TaskRecord {
  /** The index of its entry. */
  readonly at: number;
  readonly entry: RecordedEntry;
  /** The paths that it names, each after the letter of its scope. */
  readonly list: readonly string[];
  readonly values: readonly StoredValue[];
  readonly handlers: readonly StoredHandler[];
}

/** What one task did to a path. */
export interface PathEdit {
  readonly path: string;
  readonly task: TaskRecord;
  readonly before: Node | undefined;
  /** Equal to `before` if the task was interrupted. */
  readonly after: Node | undefined;
  /** Whether more than the attributes has changed. */
  readonly isRewritten: boolean;
  /** Set for a directory whose contents could not be listed. */
  readonly isUnlisted?: true;
}

export interface PathHistory {
  readonly path: string;
  /** Oldest first. */
  readonly edits: readonly PathEdit[];
  readonly isRewritten: boolean;
  /** The states before and after the whole run. */
  readonly original: Node | undefined;
  readonly final: Node | undefined;
  /** The index of the entry in whose turn the path is restored. */
  readonly at: number;
  /** The path of the copy of the original content, if restoring needs one and the records have it. */
  readonly copy: string | undefined;
  readonly lacksCopy: boolean;
  /** Whether something else changed the path between two tasks. */
  readonly hasGap: boolean;
}

/** What one task did to a value. The states are checksums; undefined if the value could not be read. */
export interface ValueEdit extends StoredValue {
  readonly task: TaskRecord;
  readonly before: string | undefined;
  readonly after: string | undefined;
  readonly copy: string | undefined;
}

/** What a run, with its earlier attempts, did to one host as one user. */
export interface History {
  readonly store: string;
  /** The name of the newest records. */
  readonly id: string;
  readonly entries: readonly RecordedEntry[];
  /** With the repeated tasks and the checks, in the order in which they run. */
  readonly handlers: readonly StoredHandler[];
  readonly checks: readonly StoredHandler[];
  readonly paths: readonly PathHistory[];
  /** By key, oldest first. Also has the tasks that left their value unchanged. */
  readonly values: ReadonlyMap<string, readonly ValueEdit[]>;
  readonly isComplete: boolean;
  /** Describes the tasks that changed files without a record. */
  readonly unrecorded: readonly string[];
  /** The paths of the tasks with `secret: true`. The trash gets no copy of them. */
  readonly secretPaths: readonly string[];
}

/** @param attempts oldest first */
export function historyOf(store: string, attempts: readonly Records[]): History {
  const entries = attempts.flatMap((each) => each.entries);
  const files = new Set(attempts.flatMap((each) => each.files));
  const tasks = entries.map(tasksOf);
  const edits = Map.groupBy(
    entries.flatMap((entry, at) => pathEdits(entry, tasks[at] ?? [])),
    ({ path }) => path,
  );
  const allChecks = entries.flatMap(({ about }) => about.checks ?? []);
  const checks = [...new Map(allChecks.map((each) => [handlerId(each), each])).values()];
  return {
    store,
    id: attempts.at(-1)?.run.id ?? '',
    entries,
    handlers: [...inRunOrder(entries.map(({ about }) => about)), ...checks],
    checks,
    paths: [...edits.values()].flatMap((some) => pathHistory(some, files) ?? []),
    values: Map.groupBy(
      tasks.flat().flatMap((task) => valueEdits(task, files)),
      ({ key }) => key,
    ),
    isComplete: attempts.every(({ isComplete }) => isComplete),
    unrecorded: entries.flatMap(
      ({ about }) => about.unrecorded ?? about.lost.filter((text) => MASKED_PATH.test(text)),
    ),
    secretPaths: attempts
      .flatMap(({ run, entries }) => (run.version < 3 ? [] : entries.flatMap(({ lists }) => lists.flat())))
      .flatMap((item) => (/^s/i.test(item) ? item.slice(1) : [])),
  };
}

export function isValueChanged({ before, after }: ValueEdit): boolean {
  return before === undefined || before !== after;
}

/** Whether a path belongs to the records of `pruned`. Undo restores them too, but they are no change of the user's. */
export function isRecord({ path, edits }: PathHistory): boolean {
  return isPruningRecord(path) || edits.every(({ task }) => task.entry.about.title === RECORDS_UPDATE);
}

/** Whether the run changed anything of the kinds that undo covers. */
export function hasChanges({ paths, values, isComplete }: History): boolean {
  return !paths.every(isRecord) || [...values.values()].flat().some(isValueChanged) || !isComplete;
}

/** Whether the run removed a file of which the records have no copy. */
export function isRemovedWithoutCopy({ path, edits, lacksCopy, original, final }: PathHistory): boolean {
  const hadUnknownFiles = ({ task: { entry, list } }: PathEdit) =>
    entry.before.unlisted.includes(path) && !list.includes(`A${path}`);
  return (lacksCopy && typeOf(original) !== typeOf(final)) || edits.some(hadUnknownFiles);
}

function tasksOf(entry: RecordedEntry, at: number): readonly TaskRecord[] {
  const { tasks, values, handlers } = entry.about;
  return tasks.map((task, index) => ({
    at,
    entry,
    list: entry.lists[index] ?? [],
    values: values.filter(({ key }) => task.values.includes(key)),
    handlers: handlers.filter(({ name }) => task.handlers.includes(name)),
  }));
}

function valueEdits(task: TaskRecord, files: ReadonlySet<string>): readonly ValueEdit[] {
  const { before, after, prefix } = task.entry;
  return task.values.map((value) => ({
    ...value,
    task,
    before: before.values.get(value.key)?.sha256,
    after: after?.values.get(value.key)?.sha256,
    copy: files.has(`${prefix}.${value.key}`) ? `${prefix}.${value.key}` : undefined,
  }));
}

/** The file of which a path is the backup; otherwise the path itself. */
export function withoutBackupSuffix(path: string): string {
  return path.replace(/\.\d{8}-\d{6}~+$/, '');
}

function pathEdits({ before, after }: RecordedEntry, tasks: readonly TaskRecord[]): readonly PathEdit[] {
  // Each task lists the directories above its paths that were missing. The first one has created them.
  const named = new Map(
    tasks.toReversed().flatMap((task) => task.list.map((item) => [item.slice(1), task] as const)),
  );
  const unlisted = new Set([...before.unlisted, ...(after?.unlisted ?? [])]);
  const paths = new Set([...before.nodes.keys(), ...(after?.nodes ?? named).keys(), ...unlisted]);
  return [...paths].flatMap((path): PathEdit | readonly [] => {
    const parents = parentsOf(path);
    const task = [path, withoutBackupSuffix(path), ...parents].map((each) => named.get(each)).find(Boolean);
    if (!task || after?.unmanaged.has(path) || parents.some((each) => unlisted.has(each))) return [];
    const [was, is] = [before.nodes.get(path), (after ?? before).nodes.get(path)];
    const edit = { path, task, before: was, after: is };
    if (unlisted.has(path)) return { ...edit, isRewritten: true, isUnlisted: true };
    if (after === undefined) return { ...edit, isRewritten: was?.hasContent !== false };
    // A recursive change of attributes neither creates nor removes files.
    if (!named.has(path) && !(was ?? is)?.hasContent && typeOf(was) !== typeOf(is)) return [];
    const isRewritten = hasNewContent(was, is);
    return isRewritten || !hasSameAttributes(was, is) ? { ...edit, isRewritten } : [];
  });
}

/** Archives preserve modification times, so a file without a checksum also counts as new if it has another inode. */
function hasNewContent(was: Node | undefined, is: Node | undefined): boolean {
  if (!was?.hasContent || !is) return typeOf(was) !== typeOf(is);
  const lacksChecksum = typeOf(was) === 'file' && !(was.sha256 && is.sha256);
  return !hasSameContent(was, is) || (lacksChecksum && was.inode !== is.inode);
}

function pathHistory(edits: readonly PathEdit[], files: ReadonlySet<string>): PathHistory | undefined {
  const [first, last] = [edits[0], edits.at(-1)];
  if (!first || !last) return undefined;
  const rewrites = edits.filter(({ isRewritten }) => isRewritten);
  const source = rewrites[0] ?? first;
  const original = withAttributes(source.before, first.before);
  const needsCopy = source.isRewritten && original !== undefined && typeOf(original) !== 'directory';
  const copy = `${source.task.entry.prefix}.old${first.path}`;
  // A path that is back in its original state, as after a revert by `confirmed`, has lost nothing.
  const hasGap = (some: readonly PathEdit[], isSame: typeof hasSameContent) =>
    some.slice(1).some(({ before }, i) => !isSame(some[i]?.after, before) && !isSame(original, before));
  return {
    path: first.path,
    edits,
    isRewritten: source.isRewritten,
    original,
    final: withAttributes((rewrites.at(-1) ?? last).after, last.after),
    at: source.task.at,
    copy: needsCopy && files.has(copy) ? copy : undefined,
    lacksCopy: needsCopy && !files.has(copy),
    hasGap: hasGap(edits, hasSameAttributes) || hasGap(rewrites, hasSameContent),
  };
}

function withAttributes(content: Node | undefined, attributes: Node | undefined): Node | undefined {
  return (
    content && attributes && { ...content, mode: attributes.mode, uid: attributes.uid, gid: attributes.gid }
  );
}
