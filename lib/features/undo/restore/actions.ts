// Orders the changes of a plan. Each path goes straight to its original state; values go through their states in reverse.
import { dirname } from 'node:path/posix';
import { RECORDS_UPDATE } from '../../../model/results/events.ts';
import type { Change } from '../../../model/task.ts';
import { type Script, sh } from '../../../util/sh.ts';
import type { StoredHandler } from '../store/format.ts';
import { handlerId } from '../store/handler-order.ts';
import { describeNode, hasSameAttributes, typeOf } from '../store/parse-snapshot.ts';
import { isStamp } from './archive-times.ts';
import { failedCommands } from './commands.ts';
import type { PathDifference } from './differences.ts';
import { isRecord, isValueChanged, type ValueEdit } from './history.ts';
import type { Plan } from './plan.ts';
import { handlersAfter } from './rules/consistent.ts';
import { pathsIn } from './rules/rule.ts';

/** The rollback of one entry. */
export interface Action {
  readonly title: string;
  /** Removals first, deepest first; then the other paths, parents first. */
  readonly paths: readonly PathDifference[];
  readonly values: readonly ValueEdit[];
  /** In the order in which they run. */
  readonly handlers: readonly StoredHandler[];
}

/** The action for the run's last change comes first. */
export function actionsOf(plan: Plan): readonly Action[] {
  const { history, restored } = plan;
  const paths = pathsIn(restored).toSorted((a, b) => (a.path < b.path ? -1 : 1));
  const values = [...history.values].flatMap(([key, edits]) => reversedEdits(key, edits, plan));
  const actions = history.entries.map(({ about: { title, count } }, at): Action => {
    const own = paths.filter((each) => each.at === at);
    const ownValues = restored.filter(({ kind, tasks }) => kind === 'value' && tasks[0]?.at === at);
    const due = [...new Set([...own, ...ownValues].flatMap((each) => handlersAfter(each, history)))].map(
      handlerId,
    );
    const isOnlyRecords = ownValues.length === 0 && own.length > 0 && own.every(isRecord);
    return {
      title: isOnlyRecords ? RECORDS_UPDATE : `undo ${title}${count > 1 ? ` and ${count - 1} more` : ''}`,
      paths: [
        ...own.filter(({ original }) => !original).reverse(),
        ...own.filter(({ original }) => original),
      ],
      values: values.filter(({ task }) => task.at === at),
      handlers: history.handlers.filter((each) => due.includes(handlerId(each))),
    };
  });
  const needed = actions.filter((each) => each.paths.length + each.values.length > 0).reverse();
  const { pending } = failedCommands(history, plan.current);
  if (pending.length > 0)
    needed.push({ title: 'retry the failed commands', paths: [], values: [], handlers: pending });
  // Every action first removes the temporary files of an interrupted undo.
  if (needed.length > 0 || plan.current.interrupted.size === 0) return needed;
  return [{ title: 'finish the interrupted undo', paths: [], values: [], handlers: [] }];
}

/** A service that the run stopped for an edit and then started again is also stopped while that edit is rolled back. */
function reversedEdits(
  key: string,
  all: readonly ValueEdit[],
  { restored, kept, current }: Plan,
): readonly ValueEdit[] {
  const edits = all.filter(isValueChanged);
  const [from = 0, to = 0] = [edits[0]?.task.at, edits.at(-1)?.task.at];
  const isIn = (some: Plan['restored']) => some.some((each) => each.kind === 'value' && each.key === key);
  const enclosesPath = pathsIn(restored).some(({ tasks }) => tasks.some(({ at }) => from < at && at < to));
  if (isIn([...kept.keys()]) || !(isIn(restored) || enclosesPath)) return [];
  let state = current.values.get(key)?.sha256;
  return edits.toReversed().filter(({ before, copy, restore }) => {
    if (before === state || !copy || !restore) return false;
    state = before;
    return true;
  });
}

export function changesOf({ title, paths, values, handlers }: Action): readonly Change[] {
  const shown = title === RECORDS_UPDATE ? paths : paths.filter((each) => !isRecord(each) && !isStamp(each));
  if (shown.length + values.length > 0) return [...shown.map(pathChange), ...values.map(valueChange)];
  const stamps = paths.filter(isStamp);
  if (stamps.length > 0)
    return stamps.map(({ path }) => ({ what: `archive in ${dirname(path)}`, to: 'as before' }));
  if (handlers.length > 0) return handlers.map(({ name }) => ({ what: name, from: 'failed', to: 'pending' }));
  return [{ what: 'temporary files', to: 'absent' }];
}

function pathChange({ path: what, original, now, isReplaced, copy, tasks }: PathDifference): Change {
  if (!original) return { what, from: typeOf(now), to: 'absent' };
  const target = tasks.some(({ entry }) => entry.about.hidesStates) ? 'its old target' : original.target;
  if (hasSameAttributes(original, now))
    return { what, to: original.target ? `link to ${target}` : 'old content' };
  return {
    what,
    from: describeNode(now),
    to: `${describeNode(original)}${isReplaced && copy ? ', old content' : ''}`,
  };
}

function valueChange({ name, key, task: { entry } }: ValueEdit): Change {
  if (entry.about.hidesStates) return { what: name, to: 'as before' };
  const [to, from] = [entry.before, entry.after].map((snapshot) => snapshot?.values.get(key)?.text);
  return { what: name, from: (to && from) || undefined, to: to || 'as before' };
}

/** Whether a path is restored as a new inode, although the original had hard links or the current file has them. */
export function isApart({ isReplaced, copy, original, now }: PathDifference): boolean {
  return isReplaced && copy !== undefined && original?.inode !== undefined && original.inode !== now?.inode;
}

/** The calls of `remove` and `restore`. A read-only directory stays writable until its contents are restored. */
export function pathCalls(paths: readonly PathDifference[]): readonly Script[] {
  const last: Script[] = [];
  const first = paths.map((difference) => {
    const { path, original, isReplaced, copy, tasks, at, lostGid } = difference;
    if (!original) return sh`remove ${path}`;
    const source = typeOf(original) === 'directory' && tasks.find((task) => task.at === at);
    const acls = source ? sh`acls=${source.entry.prefix}.acls ` : sh``;
    const call = (mode: string) =>
      sh`${acls}regrouped=${lostGid ?? ''} apart=${isApart(difference) ? '1' : ''}; restore ${path} ${mode} ${original.uid} ${original.gid} ${(isReplaced && copy) || []}`;
    const writable = (Number.parseInt(original.mode, 16) | 0o700).toString(16);
    if (typeOf(original) !== 'directory' || writable === original.mode) return call(original.mode);
    last.unshift(call(original.mode));
    return call(writable);
  });
  return [...first, ...last];
}

/** Saves the current value in the trash, and restores the old value. */
export function valueCall({ key, read = ':', restore = ':', copy = '' }: ValueEdit): Script {
  return sh`open_trash; ( set +eu; eval ${read} ) >>"$trash".${key} 2>/dev/null || :
( eval ${restore} ) <${copy}`;
}
