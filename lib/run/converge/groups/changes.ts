// The scripts for a group of changes.

import { ChangeSequence, type Member } from '../../../host/change-sequence.ts';
import type { Applied, ApplyOptions } from '../../../host/session-options.ts';
import { desiredStatesOf } from '../../../model/resources/desired-state.ts';
import type { Apply, TaskChange } from '../../../model/task.ts';
import { lines, sh } from '../../../util/sh.ts';
import { checkAssessment } from '../assess.ts';
import type { HostStep } from '../step.ts';
import type { Entry } from '../task-list.ts';
import { watchChange } from '../temporary-states.ts';
import { sendEdits } from './edits.ts';
import { sequenceCandidates } from './members.ts';
import { TaskGroup } from './task-group.ts';

/** The characters of scripts at which a task group ends. */
const MAX_SIZE = 4_000_000;
/** The most tasks without a change between two changes. In a probe set, their probes would share one script. */
const MAX_GAP = 10;
/** With fewer changes, a joint script saves nothing. */
const MIN_JOINT_CHANGES = 5;

interface Planned extends Member {
  readonly entry: Entry;
  readonly sent?: TaskChange;
}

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
  const all = planSequence(entry, step);
  const joint = step.hasJointFailed ? undefined : jointMembers(all);
  const members = joint ?? all;
  const later = members.slice(1);
  const changing = [entry, ...later.flatMap((each) => (each.sent ? each.entry : []))];
  const plain: ApplyOptions = {
    title: task.title,
    apply: sent.apply,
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
  const changes = [sent, ...later.flatMap((each) => each.sent ?? [])];
  const options = step.hooks.payload(plain, { entry, entries: changing, changes }, step);
  const entries = [entry, ...later.map((each) => each.entry)];
  return new TaskGroup(entries, async (group) => {
    const last = later.at(-1)?.entry;
    if (last === undefined) return step.answers.send(entry, options, task.always ? index + 1 : index);
    const sequence = joint ? jointScript(joint, group) : new ChangeSequence(members, group);
    const unverified = joint ? entries.slice(0, -1) : [];
    const applied = await step.answers.send(entry, { ...options, sequence }, last.index, unverified);
    if (sequence instanceof ChangeSequence) sequence.end();
    else step.hasJointFailed = !group.hasReached(last);
    return applied;
  });
}

/** The change sequence that begins with a task, given the known answers. Its last member has a change. */
function planSequence({ index }: Entry, step: HostStep): readonly Planned[] {
  const candidates = sequenceCandidates(step.list, index);
  const members: Planned[] = [];
  let [size, end] = [0, 0];
  for (const entry of candidates.length > 1 ? candidates : []) {
    const member = planMember(entry, step);
    if (member === undefined || size > MAX_SIZE || members.length - end > MAX_GAP) break;
    members.push(member);
    size += member.found.length + (member.change?.script.reveal().length ?? 0);
    if (member.change) end = members.length;
  }
  return members[0]?.change ? members.slice(0, end) : [];
}

function planMember(entry: Entry, step: HostStep): Planned | undefined {
  const { answers, markers } = step;
  const { index, task } = entry;
  const answer = answers.known(entry);
  if (typeof answer !== 'object' || answer.code !== 0) return undefined;
  // The paths that later tasks create are compared with a recursive task once it has finished.
  if (desiredStatesOf(task).some(({ state }) => state['recurse'])) return undefined;
  try {
    const assessment = task.assess(answer, []);
    checkAssessment(entry, assessment, step);
    const member = { entry, index, probe: task.probe.script, found: answer.stdout };
    if (assessment.changes.length === 0) return member;
    const apply = assessment.apply();
    const { script, uploads = [], joint: _, ...more } = apply;
    const expected = assessment.expected?.();
    const isPlain = uploads.length + Object.keys(more).length === 0 && !assessment.consequences?.();
    if (!expected || !isPlain || !step.hooks.mayJoin(task, assessment.changes)) return undefined;
    const change = { before: markers.before(task, assessment), script, expected };
    return { ...member, sent: { task, assessment, apply }, change };
  } catch {
    // The task reports this when its turn comes, if it is still so.
    return undefined;
  }
}

/** The first member, and the following ones that one script can change. Undefined if they are too few. */
function jointMembers(members: readonly Planned[]): readonly Planned[] | undefined {
  const script = members[1]?.sent?.apply.joint?.script;
  const end = members.findIndex(({ sent }, i) => i > 0 && (!script || sent?.apply.joint?.script !== script));
  const some = end < 0 ? members : members.slice(0, end);
  return some.length > MIN_JOINT_CHANGES ? some : undefined;
}

/**
 * One script for all changes but the first. It stops at a change that it can't make, and leaves the rest to their own scripts,
 * which tell why. The probes after the task group verify each change.
 */
function jointScript(
  [first, ...rest]: readonly Planned[],
  group: TaskGroup,
): NonNullable<ApplyOptions['sequence']> {
  const script = rest[0]?.sent?.apply.joint?.script(
    rest.map(({ sent }) => sent?.apply.joint?.item),
    (i, change) => {
      const before = rest[i]?.change?.before;
      return lines(before && lines(sh`(`, before, sh`)`), change, sh`echo ${i}`);
    },
  );
  const part = { id: 'apply.joint', script: lines(sh`set -eu`, script) };
  return {
    parts: first?.change ? [{ id: 'left', script: first.probe, mustPrint: first.change.expected }, part] : [],
    changeCount: rest.length + 1,
    take(id, stream, _, raw) {
      const made = id === part.id && stream === 'stdout' && /^\d+$/.test(raw) && rest[Number(raw)];
      if (made) {
        group.put('found', made.index, { code: 0, stdout: made.found, stderr: '' });
        group.put('apply', made.index, { code: 0, stdout: '', stderr: '' });
      }
      return id === part.id;
    },
  };
}
