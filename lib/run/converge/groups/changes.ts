// The scripts for a group of changes.

import { ChangeSequence } from '../../../host/change-sequence.ts';
import type { Applied, ApplyOptions } from '../../../host/session-options.ts';
import type { Apply, TaskChange } from '../../../model/task.ts';
import type { HostStep } from '../step.ts';
import type { Entry } from '../task-list.ts';
import { watchChange } from '../temporary-states.ts';
import { sendEdits } from './edits.ts';
import { jointScript } from './joint.ts';
import { planSequence, type SegmentChanges, segmentsOf } from './plan.ts';
import { hasOwnReplies, withOwnReplies } from './replies.ts';
import { TaskGroup } from './task-group.ts';
import { asTransaction } from './transaction.ts';

/** Makes a task's change, if possible in a task group with the next ones, unless an earlier task's group has started it. */
export async function sendChange(entry: Entry, sent: TaskChange, step: HostStep): Promise<Applied['reply']> {
  if (sent.apply.staged && step.isRecorded) return sendStaged(entry, sent, sent.apply.staged, step);
  if (entry.assessments?.shift()) return { code: 0, stdout: '', stderr: '' };
  const started = entry.group?.hasReached(entry) ? entry.group : undefined;
  // No await may precede the start: another host with the same task on this delegate must find its probe outdated.
  const edited = started ? undefined : sendEdits({ entry, assessment: sent.assessment }, step);
  if (edited) return edited;
  const group = started ?? startGroup(entry, sent, step);
  const reply = await group.take(entry);
  if (reply) return reply;
  const ended = await group.ended;
  return entry === group.members[0] ? ended.reply : (ended.cut ?? 'died');
}

/** Runs the first script, and then makes the change that its output describes. */
async function sendStaged(
  entry: Entry,
  { task, assessment, apply }: TaskChange,
  staged: NonNullable<Apply['staged']>,
  step: HostStep,
): Promise<Applied['reply']> {
  const { on, as, timeLimit } = task.options;
  const { progress } = entry;
  const options: ApplyOptions = {
    title: task.title,
    apply: { ...apply, script: staged.script },
    as,
    timeLimit,
    onTransfer: (transfer) => progress.transfer?.(transfer),
    onLine: (stream, line) => stream === 'stderr' && progress.line(stream, line),
  };
  step.answers.dropAfterChange();
  // The journal already refers to a record, so one must exist even if this script fails. Attributes are enough for that.
  const files = task.resources?.map(({ kind, id }) => ({ kind, id, state: {} }));
  const first = { task, assessment: { ...assessment, undo: () => ({ files }) }, apply: options.apply };
  const { reply } = await step
    .shell(on)
    .apply(step.hooks.payload(options, { entry, entries: [], changes: [first] }, step), []);
  if (typeof reply !== 'object' || reply.code !== 0) return reply;
  const [listed = 'died'] = await step
    .shell(on)
    .ask([{ script: staged.listing(reply.stdout), as }], { fresh: true });
  if (typeof listed !== 'object' || listed.code !== 0) return listed;
  const { script, undo } = staged.finish(listed.stdout);
  return sendChange(
    entry,
    { task, assessment: { ...assessment, undo: () => undo }, apply: { script } },
    step,
  );
}

function startGroup(entry: Entry, sent: TaskChange, step: HostStep): TaskGroup {
  const { task, progress, index } = entry;
  const { members, isJoint, offered } = planSequence(entry, sent, step);
  const change = members[0]?.change;
  const plain: ApplyOptions = {
    title: task.title,
    // The script of a member contains its upload.
    apply: change ? { ...sent.apply, script: change.script, uploads: [] } : sent.apply,
    ...(change?.isPrivate && { isPrivate: true }),
    hasSecretOutput: task.hasSecretOutput,
    as: task.options.as,
    timeLimit: task.options.timeLimit,
    before: step.markers.before(task, sent.assessment),
    receipt: entry.receipt?.(),
    onTransfer: (transfer) => progress.transfer?.(transfer),
    onLine(stream, line) {
      watchChange(step.host, task, sent.apply, line);
      progress.line(stream, line);
    },
  };
  const [first = [{ entry, sent }], ...later] = segmentsOf(members, isJoint);
  const options = withFeatures(plain, first, entry, step);
  const segments = new Map(
    later.map((changes) => {
      const [
        {
          entry: own,
          sent: { apply },
        },
      ] = changes;
      const {
        title,
        options: { as },
      } = own.task;
      return [own, withFeatures({ title, apply, as }, changes, entry, step)];
    }),
  );
  const entries = members.length > 0 ? members.map((each) => each.entry) : [entry];
  const last = members.at(-1)?.entry;
  return new TaskGroup(entries, async (group) => {
    if (last === undefined) {
      step.answers.noteGroup(offered, [{ entry, overlaps: false }]);
      return step.answers.send(entry, options, task.always ? index + 1 : index);
    }
    const isReported = isJoint && hasOwnReplies(members);
    const sequence = isJoint
      ? (isReported ? withOwnReplies : asTransaction)(jointScript(members, group), members, group)
      : new ChangeSequence(
          members.map((each) => ({ ...each, segment: segments.get(each.entry) })),
          group,
        );
    const unverified = isJoint && !isReported ? entries.slice(0, -1) : [];
    const next = last.task.always ? last.index + 1 : last.index;
    const applied = await step.answers.send(entry, { ...options, sequence }, next, unverified);
    if (sequence instanceof ChangeSequence) sequence.end();
    else step.hasJointFailed = !group.hasReached(last);
    const used =
      1 +
      Math.max(
        0,
        entries.findLastIndex((each) => group.hasReached(each)),
      );
    step.answers.noteGroup(offered, members.slice(0, used));
    step.hasGuessFailed ||= members[used]?.isGuessed === true;
    for (const [own, { recording }] of segments) if (!group.hasReached(own)) recording?.onUnreached?.();
    return applied;
  });
}

/** @param entry the task whose turn it is */
function withFeatures(
  options: ApplyOptions,
  segment: SegmentChanges,
  entry: Entry,
  step: HostStep,
): ApplyOptions {
  const [entries, changes] = [segment.map((each) => each.entry), segment.map((each) => each.sent)];
  return step.hooks.payload(options, { entry, entries, changes }, step);
}
