// Which adjacent tasks may form a group.
import { nameOf, parentsOf, type Resource } from '../../../model/resources/resource.ts';
import type { Task } from '../../../model/task.ts';
import type { Entry, TaskList } from '../task-list.ts';

/** A task that may be part of a change sequence. */
export interface Candidate {
  readonly entry: Entry;
  /** `shared`: an earlier candidate has its probe or one of its resources. `needed`: an earlier one manages its account, a parent of its path, or a path that it reads. */
  readonly relation: 'shared' | 'needed' | undefined;
  /** Whether its undo record can be written only after the earlier changes. */
  readonly overlaps: boolean;
}

/** The tasks from this index on that the host can verify by itself. One that shares its state with an earlier one must predict it. */
export function sequenceCandidates(list: TaskList, from: number): readonly Candidate[] {
  const found: Candidate[] = [];
  // Each name has the position of its last candidate. `redirected` has the paths that may change what is below them.
  const [taken, above, redirected] = [
    new Map<string, number>(),
    new Map<string, number>(),
    new Map<string, number>(),
  ];
  let overlapAt = 0;
  for (const entry of list.adjacent(from)) {
    const { task, kind } = entry;
    // The markers of a handler are known only after all other tasks.
    if (!canJoinGroup(entry) || (kind.name === 'handler') !== (list.entries[from]?.kind.name === 'handler'))
      break;
    if (task.sources?.paths.some((path) => taken.has(`file ${path}`) || list.hasOutdatedSources(entry)))
      break;
    const resources = kind.name === 'handler' ? [] : (task.resources ?? []);
    const names = resources.map(nameOf);
    const parents = names.flatMap(parentsOf);
    const probe = task.always ? [] : [`${task.probe.as}\0${task.probe.script.reveal()}`];
    const sharedAt = Math.max(lastIn(taken, [...names, ...probe]), lastIn(above, names));
    const isBelow = lastIn(taken, parents) >= 0;
    if ((sharedAt >= 0 || isBelow) && !task.canAssume) break;
    const isRead = task.reads?.some((path) => taken.has(`file ${path}`) || above.has(`file ${path}`));
    const isNeeded = isBelow || isRead || lastIn(taken, task.accounts ?? []) >= 0;
    const overlaps = Math.max(sharedAt, lastIn(redirected, parents)) >= overlapAt;
    const at = found.length;
    if (overlaps) overlapAt = at;
    found.push({ entry, relation: sharedAt >= 0 ? 'shared' : isNeeded ? 'needed' : undefined, overlaps });
    for (const name of [...names, ...probe]) taken.set(name, at);
    for (const name of parents) above.set(name, at);
    for (const each of resources) if (!isPlainDirectory(each)) redirected.set(nameOf(each), at);
  }
  return found;
}

function lastIn(positions: ReadonlyMap<string, number>, names: readonly string[]): number {
  return names.reduce((last, name) => Math.max(last, positions.get(name) ?? -1), -1);
}

function isPlainDirectory({ state }: Resource): boolean {
  return typeof state === 'object' && state['type'] === 'directory' && !state['content'] && !state['recurse'];
}

/** Whether the change of a task may be made before its turn. */
export function canJoinGroup({ task, kind }: Entry): boolean {
  if (!['state', 'action', 'handler'].includes(kind.name) || !task.isVerifiable) return false;
  if (task.judge && !task.judge.followsExitCode) return false;
  if (task.hasSecretOutput || task.flushesHandlers || task.temporary) return false;
  return task.options.on === undefined && !runsAlone(task) && !needsResult(task);
}

export type Calls = readonly [Entry<'call'>, ...Entry<'call'>[]];

/** The calls that share a script with the first one. @param canJoin whether a call may be sent before its turn */
export function callsFrom(first: Entry<'call'>, list: TaskList, canJoin: (task: Task) => boolean): Calls {
  const calls: [...Calls] = [first];
  const isAlike = (entry: Entry): entry is Entry<'call'> =>
    entry.kind.name === 'call' &&
    entry.kind.call.group === first.kind.call.group &&
    (['on', 'as'] as const).every((name) => entry.task.options[name] === first.task.options[name]);
  for (const entry of list.adjacent(first.index)) {
    if (!isAlike(entry) || runsAlone(entry.task) || entry.task.confirmed) break;
    if (entry !== first && !canJoin(entry.task)) break;
    if (entry !== first) calls.push(entry);
    if (entry.kind.call.isLast || needsResult(entry.task)) break;
  }
  return calls;
}

function runsAlone({ options }: Task): boolean {
  return (options.oneAtATime ?? options.timeLimit) !== undefined;
}

/** Whether the controller must see its result before another task begins. */
function needsResult({ continuation, options }: Task): boolean {
  return (continuation ?? options.retry) !== undefined;
}
