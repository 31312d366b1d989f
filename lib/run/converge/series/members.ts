import { isDeepStrictEqual } from 'node:util';
import type { Answer } from '../../../host/look.ts';
import type { Member } from '../../../host/series.ts';
import { parentsOf } from '../../../model/resources/resource.ts';
import type { Change, Task } from '../../../model/task.ts';
import type { Script } from '../../../util/sh.ts';
import type { Sent } from '../outcome.ts';

/** The most tasks of a series, and the characters of their scripts at which it ends. */
const MAX_TASKS = 100;
const MAX_SIZE = 4_000_000;
/** The most tasks without a change between two changes. In a look, their probes would share one script. */
const MAX_GAP = 10;

/** A member of a series, and what its change is made of. */
export interface Planned extends Member {
  readonly sent?: Sent;
}

/** What decides which tasks share the round trip of a change. */
export interface SeriesRules {
  /** Whether the task runs if nothing fails. */
  isNext(task: Task): boolean;
  /** Whether these changes may be made without asking. */
  isConfirmed(task: Task, changes: readonly Change[]): boolean;
  /** The script that marks the task's handlers. */
  before(task: Task): Script | undefined;
}

/** The tasks from this index on that could form a series: they are adjacent, in the same block, and about unrelated resources. */
export function candidates(
  tasks: readonly Task[],
  from: number,
  { isNext }: SeriesRules,
): ReadonlyMap<number, Task> {
  const found = new Map<number, Task>();
  const [taken, above] = [new Set<string>(), new Set<string>()];
  for (let index = from; found.size < MAX_TASKS; index += 1) {
    const task = tasks[index];
    if (task === undefined || !isDeepStrictEqual(task.blocks, tasks[from]?.blocks)) break;
    if (!isNext(task)) continue;
    if (!canJoin(task)) break;
    const names = (task.resources ?? []).map(({ kind, id }) => `${kind} ${id}`);
    const parents = names.flatMap(parentsOf);
    if ([...names, ...parents].some((name) => taken.has(name)) || names.some((name) => above.has(name)))
      break;
    for (const name of names) taken.add(name);
    for (const name of parents) above.add(name);
    found.set(index, task);
  }
  return found;
}

/** The series that these candidates form, given the known answers. Its last member has a change. */
export function membersOf(
  tasks: ReadonlyMap<number, Task>,
  known: (index: number) => Answer,
  rules: SeriesRules,
): readonly Planned[] {
  const members: Planned[] = [];
  let [size, end] = [0, 0];
  for (const [index, task] of tasks) {
    const member = memberOf(index, task, known(index), rules);
    if (member === undefined || size > MAX_SIZE || members.length - end > MAX_GAP) break;
    members.push(member);
    size += member.found.length + (member.change?.script.reveal().length ?? 0);
    if (member.change) end = members.length;
  }
  return members[0]?.change ? members.slice(0, end) : [];
}

function canJoin({
  isVerifiable,
  always,
  wait,
  judge,
  download,
  continuation,
  probe,
  options,
}: Task): boolean {
  const { on, as = probe.as, oneAtATime, timeLimit, retry } = options;
  return (
    isVerifiable === true &&
    !always &&
    (wait ?? judge ?? download ?? continuation ?? on ?? as ?? oneAtATime ?? timeLimit ?? retry) === undefined
  );
}

function memberOf(index: number, task: Task, answer: Answer, rules: SeriesRules): Planned | undefined {
  if (typeof answer !== 'object' || answer.code !== 0) return undefined;
  try {
    const assessment = task.assess(answer, []);
    const member = { index, probe: task.probe.script, found: answer.stdout };
    if (assessment.changes.length === 0) return member;
    const apply = assessment.apply();
    const { script, uploads = [], joint: _, ...more } = apply;
    const expected = assessment.expected?.();
    const isPlain = uploads.length + Object.keys(more).length === 0 && !assessment.consequences?.();
    if (!expected || !isPlain || !rules.isConfirmed(task, assessment.changes)) return undefined;
    return {
      ...member,
      sent: { task, assessment, apply },
      change: { before: rules.before(task), script, expected },
    };
  } catch {
    // The task reports this when its turn comes, if it is still so.
    return undefined;
  }
}
