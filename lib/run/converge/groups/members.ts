// Which adjacent tasks may form a group.
import { parentsOf } from '../../../model/resources/resource.ts';
import type { Task } from '../../../model/task.ts';
import type { Entry, TaskList } from '../task-list.ts';

/** A task that may be part of a change sequence. */
export interface Candidate {
  readonly entry: Entry;
  /** `shared`: an earlier candidate has its probe or one of its resources. `account`: an earlier one manages an account that it needs, or a path that it reads. */
  readonly relation: 'shared' | 'account' | undefined;
}

/** The tasks from this index on that the host can verify by itself. One that shares its state with an earlier one must predict it. */
export function sequenceCandidates(list: TaskList, from: number): readonly Candidate[] {
  const found: Candidate[] = [];
  const [taken, above] = [new Set<string>(), new Set<string>()];
  for (const entry of list.adjacent(from)) {
    const { task, kind } = entry;
    // The markers of a handler are known only after all other tasks.
    if (!canJoinGroup(entry) || (kind.name === 'handler') !== (list.entries[from]?.kind.name === 'handler'))
      break;
    if (task.sources?.paths.some((path) => taken.has(`file ${path}`) || list.hasOutdatedSources(entry)))
      break;
    const resources = kind.name === 'handler' ? [] : (task.resources ?? []);
    const names = resources.map((resource) => `${resource.kind} ${resource.id}`);
    const parents = names.flatMap(parentsOf);
    const probe = task.always ? [] : [`${task.probe.as}\0${task.probe.script.reveal()}`];
    const isShared =
      [...names, ...parents, ...probe].some((name) => taken.has(name)) ||
      names.some((name) => above.has(name));
    if (isShared && !task.canAssume) break;
    const needsAccount =
      task.accounts?.some((name) => taken.has(name)) ||
      task.reads?.some((path) => taken.has(`file ${path}`) || above.has(`file ${path}`));
    found.push({ entry, relation: isShared ? 'shared' : needsAccount ? 'account' : undefined });
    for (const name of [...names, ...probe]) taken.add(name);
    for (const name of parents) above.add(name);
  }
  return found;
}

/** Whether the change of a task may be made before its turn. */
export function canJoinGroup({ task, kind }: Entry): boolean {
  if (!['state', 'action', 'handler'].includes(kind.name) || !task.isVerifiable) return false;
  if (task.judge || task.hasSecretOutput || task.flushesHandlers || task.temporary) return false;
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
