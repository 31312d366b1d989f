// One script for many changes, which pays their fixed costs once.

import type { Member } from '../../../host/change-sequence.ts';
import type { ApplyOptions } from '../../../host/session-options.ts';
import type { Assessment, JointApply, TaskChange } from '../../../model/task.ts';
import { orUndefined } from '../../../util/or-undefined.ts';
import { lines, type Script, sh } from '../../../util/sh.ts';
import type { Reply } from '../../../util/shell/reply.ts';
import type { Entry } from '../task-list.ts';
import type { Candidate } from './members.ts';
import type { TaskGroup } from './task-group.ts';

/** The characters of scripts at which a task group ends. */
export const MAX_SIZE = 4_000_000;
/** With fewer changes, a joint script saves nothing. */
const MIN_JOINT_CHANGES = 5;

/** A member of a change sequence, with its task. */
export interface Planned extends Member, Pick<Candidate, 'overlaps'> {
  readonly entry: Entry;
  /** The answer to its probe before the sequence. */
  readonly reply: Reply;
  /** Whether it was planned for the state that the earlier members leave. */
  readonly isAssumed: boolean;
  /** Whether `reply` is the `guess` of its probe. */
  readonly isGuessed: boolean;
  /** Tests that state in a joint script. */
  readonly jointTest?: JointApply | undefined;
  readonly sent?: TaskChange;
  readonly assessment: Assessment;
}

/**
 * Where the members end that one script can change after the member `first`. Zero if they are too few.
 * @param factor multiplies the number that they must reach
 */
export function jointEnd(members: readonly Planned[], first: number, factor = 1): number {
  const { entry, sent } = members[first] ?? {};
  let joint: JointApply | undefined;
  let [count, end] = [0, 0];
  const lead = members.find((each, at) => at > first && each.sent)?.sent?.apply.joint;
  for (const [at, member] of sent ? members.slice(first + 1).entries() : []) {
    if (lead?.transaction !== undefined && !fitsTransaction(member, lead)) break;
    const { options, type } = member.entry.task;
    // No probe follows such a script, and another user's shell can't tell when to stop.
    const isReported = [sent?.apply.joint, jointOf(member)].every((each) => isSameScript(each, lead));
    if (lead?.reportsReplies && (!isReported || options.as !== undefined)) break;
    // The first change and the script have one record, and the script can't mark handlers as another user.
    const isAlike =
      type === entry?.task.type || !member.endsSegment || isSameScript(member.jointTest, sent?.apply.joint);
    if (!isAlike || options.as !== entry?.task.options.as) break;
    const isUntested = member.overlaps || (member.isAssumed && !jointOf(member)?.testsAssumption);
    if ((isUntested && !member.jointTest) || (options.as !== undefined && member.change?.before)) break;
    if (!member.sent && !member.jointTest) continue;
    joint ??= jointOf(member);
    if (!isSameScript(jointOf(member), joint)) break;
    if (!member.sent) continue;
    count += 1;
    end = first + at + 2;
  }
  return count >= factor * (joint?.minimum ?? MIN_JOINT_CHANGES) ? end : 0;
}

export function jointOf({ sent, jointTest }: Planned): JointApply | undefined {
  return sent ? sent.apply.joint : jointTest;
}

export function isSameScript(a: JointApply | undefined, b: JointApply | undefined): boolean {
  return a !== undefined && a.script === b?.script && a.setup?.reveal() === b.setup?.reveal();
}

/**
 * One script for all changes but the first. It stops at a change that it can't make, and leaves the rest to their own scripts,
 * which tell why. The probes after the task group verify each change, and that the other members still need none.
 */
export function jointScript(
  [first, ...later]: readonly Planned[],
  group: TaskGroup,
): NonNullable<ApplyOptions['sequence']> {
  const rest = later.filter(jointOf);
  const script = scriptFor(rest.map((each) => ({ joint: jointOf(each), before: each.change?.before })));
  const part = { id: 'apply.joint', script, as: first?.change?.as };
  const left = first?.change?.left;
  return {
    parts: left ? [{ ...first.probe, ...left, id: 'left.first' }, part] : [part],
    changeCount: rest.filter(({ sent }) => sent).length + 1,
    take(id, stream, _, raw) {
      const made = id === part.id && stream === 'stdout' ? rest[madeIn(raw)] : undefined;
      if (made?.sent) {
        if (made.isAssumed) {
          // No probe has seen the state before its change.
          made.entry.assessments = [made.sent.assessment];
          group.applied.add(made.entry);
        }
        group.put('found', made.index, made.reply);
        group.put('apply', made.index, { code: 0, stdout: '', stderr: '' });
      }
      return id === part.id;
    },
  };
}

/** @param changes each with the script that must directly precede it */
export function scriptFor(
  changes: readonly { readonly joint: JointApply | undefined; readonly before: Script | undefined }[],
): Script {
  const script = changes[0]?.joint?.script(
    changes.map(({ joint }) => joint?.item),
    (index, change) => {
      const indexes = [index].flat();
      const marks = indexes.map((i) => changes[i]?.before).map((each) => each && lines(sh`(`, each, sh`)`));
      return lines(...marks, change, sh`printf 'made %s\n' ${indexes}`);
    },
  );
  return lines(sh`set -eu`, changes[0]?.joint?.setup, script);
}

/** The index of the change that a line of {@link scriptFor} reports; -1 for other lines. */
export function madeIn(line: string): number {
  return Number(/^made (\d+)$/.exec(line)?.[1] ?? -1);
}

/** A task without a change must be one that the transaction can't affect. After a failure, no later task may take its turn. */
function fitsTransaction({ entry, sent, assessment }: Planned, lead: JointApply): boolean {
  const { joint, script } = sent?.apply ?? orUndefined(() => assessment.apply()) ?? {};
  if (!isSameScript(joint, lead) || joint?.transaction !== lead.transaction) return false;
  const isWhole = lines(joint?.setup, joint?.replaces).reveal() === script?.reveal();
  return isWhole && !entry.task.options.ignoreFailure;
}
