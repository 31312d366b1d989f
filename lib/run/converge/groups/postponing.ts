// Changes of one type that leave a fixed cost, such as a reload, to the last of them.

import { isReversible } from '../../../model/resources/reversible.ts';
import type { Task } from '../../../model/task.ts';
import { lines, sh } from '../../../util/sh.ts';
import type { Planned } from './joint.ts';

/** Lets each change postpone its last step if a later member takes that step, and no task in between can notice. */
export function postponing(members: readonly Planned[]): readonly Planned[] {
  const result = [...members];
  /** The last member that has such a step. */
  let open: number | undefined;
  for (const [at, member] of members.entries()) {
    const earlier = open === undefined ? undefined : result[open];
    const { task } = member.entry;
    const isAlike =
      task.type === earlier?.entry.task.type && task.options.as === earlier.entry.task.options.as;
    if (member.change && member.sent?.apply.postponable) {
      if (open !== undefined && earlier && isAlike) {
        result[open] = postponed(earlier);
        result[at] = { ...member, change: { ...member.change, completes: true } };
      }
      open = at;
    } else if (!isAlike && !changesOnlyFiles(task)) open = undefined;
  }
  return result;
}

function changesOnlyFiles(task: Task): boolean {
  return isReversible(task) && !task.hasUndo;
}

function postponed(member: Planned): Planned {
  const { change, sent } = member;
  const step = sent?.apply.postponable;
  if (!change || !step) return member;
  const left = change.left && { ...change.left, script: step.probe ?? change.left.script };
  const script = lines(sh`ts_play_postponed=1`, change.script);
  return { ...member, change: { ...change, script, left, postponed: step.script, completes: false } };
}
