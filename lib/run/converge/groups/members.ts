// Which adjacent tasks may form a group.
import { parentsOf } from '../../../model/resources/resource.ts';
import type { Task } from '../../../model/task.ts';
import type { Entry, TaskList } from '../task-list.ts';

/** The tasks from this index on that the host can verify by itself, and whose resources are unrelated. */
export function sequenceCandidates(list: TaskList, from: number): readonly Entry[] {
  const found: Entry[] = [];
  const [taken, above] = [new Set<string>(), new Set<string>()];
  for (const entry of list.adjacent(from)) {
    const { task } = entry;
    if (!canJoinGroup(entry)) break;
    if (task.sources?.paths.some((path) => taken.has(`file ${path}`) || list.hasOutdatedSources(entry)))
      break;
    const names = (task.resources ?? []).map((resource) => `${resource.kind} ${resource.id}`);
    const parents = names.flatMap(parentsOf);
    if (parents.some((name) => taken.has(name)) || names.some((name) => taken.has(name) || above.has(name)))
      break;
    for (const name of names) taken.add(name);
    for (const name of parents) above.add(name);
    found.push(entry);
  }
  return found;
}

/** Whether the change of a task may be made before its turn. */
export function canJoinGroup({ task, kind }: Entry): boolean {
  const { on, as = task.probe.as } = task.options;
  if (kind.name !== 'state' || !task.isVerifiable || task.judge || (on ?? as) !== undefined) return false;
  return !runsAlone(task) && !needsResult(task);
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
