// Plans the change sequence that begins with a task.

import { isDeepStrictEqual } from 'node:util';
import { isRefusal } from '../../../connection/shell/frame.ts';
import { withInlineUpload } from '../../../host/inline-upload.ts';
import { type RequiredReply, testOf } from '../../../host/payload.ts';
import type { Answer } from '../../../host/probe-set.ts';
import { isHandlerTask } from '../../../model/handler.ts';
import { willHaveAccount } from '../../../model/resources/accounts.ts';
import { desiredStatesOf } from '../../../model/resources/desired-state.ts';
import { isReversible } from '../../../model/resources/reversible.ts';
import type { Assessment, Pending, Task, TaskChange } from '../../../model/task.ts';
import { CUSTOM_TYPE, hasTrait } from '../../../model/type-traits.ts';
import { orUndefined } from '../../../util/or-undefined.ts';
import { sh } from '../../../util/sh.ts';
import type { Reply } from '../../../util/shell/reply.ts';
import { assessAnswer, checkAssessment } from '../assess.ts';
import { handlersBefore } from '../pending-handlers.ts';
import type { HostStep } from '../step.ts';
import type { Entry } from '../task-list.ts';
import { editKey } from './edits.ts';
import { jointEnd, MAX_SIZE, type Planned } from './joint.ts';
import { type Candidate, sequenceCandidates } from './members.ts';
import { postponing } from './postponing.ts';

/** The most tasks without a change between two changes. In a probe set, their probes would share one script. */
const MAX_GAP = 10;
/** Up to this number of adjacent keys of one user, separate writes cost less than a round trip for their common write. */
const MAX_SINGLE_KEYS = 4;

export interface Plan {
  /** Empty if the task is sent alone. Otherwise the first and the last have a change. */
  readonly members: readonly Planned[];
  /** Whether one script makes all changes but the first. */
  readonly isJoint: boolean;
  /** How many candidates were probed. */
  readonly offered: number;
}

type SegmentChange = { readonly entry: Entry; readonly sent: TaskChange };
export type SegmentChanges = readonly [SegmentChange, ...SegmentChange[]];

/** Plans as far as the known answers allow. */
export function planSequence(first: Entry, sent: TaskChange, step: HostStep): Plan {
  const candidates = sequenceCandidates(step.list, first.index).filter(({ entry }) =>
    step.answers.known(entry),
  );
  const all = candidates.length > 1 && isInTurn(first, step) ? planMembers(candidates, sent, step) : [];
  const joint = step.hasJointFailed ? 0 : jointEnd(all, 0);
  // A joint script is faster than a sequence, so it is worth another round trip.
  const next =
    joint || step.hasJointFailed ? -1 : all.findIndex((_, at) => at > 0 && jointEnd(all, at, 2) > 0);
  const some = all.slice(0, joint || (next < 0 ? all.length : next));
  const untestable = joint ? -1 : some.findIndex(({ jointTest }) => jointTest?.isRequired);
  if (untestable >= 0) some.length = untestable;
  const members = some.slice(0, some.findLastIndex((each) => each.sent) + 1);
  return {
    members: members.length > 1 ? (joint ? members : postponing(members)) : [],
    isJoint: joint > 0,
    offered: next < 0 ? candidates.length : 0,
  };
}

/** The changes that share their records. */
export function segmentsOf(members: readonly Planned[], isJoint: boolean): readonly SegmentChanges[] {
  const segments: [SegmentChange, ...SegmentChange[]][] = [];
  let open: SegmentChange[] | undefined;
  for (const { entry, sent, endsSegment } of members) {
    if (endsSegment && !isJoint) open = undefined;
    if (sent && open) open.push({ entry, sent });
    else if (sent) open = segments[segments.push([{ entry, sent }]) - 1];
  }
  return segments;
}

/** False for a handler that runs before a wait or a flush, which may not run all others. */
function isInTurn({ kind }: Entry, { list }: HostStep): boolean {
  return (
    kind.name !== 'handler' || list.entries.every((each) => each.reported || each.kind.name === 'handler')
  );
}

function planMembers(candidates: readonly Candidate[], sent: TaskChange, step: HostStep): readonly Planned[] {
  const members: Planned[] = [];
  /** The changes so far, as check mode would have them. */
  const pending: Pending[] = [];
  const canAssume = candidates.some(({ entry }) => entry.task.canAssume);
  /** The first change of the open segment. */
  let opening: Task | undefined;
  let [size, end, hasWritten] = [0, 0, false];
  const adjacent = step.list.adjacent(candidates[0]?.entry.index ?? 0).toArray();
  for (const [at, candidate] of candidates.entries()) {
    const { entry, overlaps } = candidate;
    const { task } = entry;
    if (entry !== adjacent[at] || size > MAX_SIZE || at - end > MAX_GAP || (hasWritten && task.sources))
      break;
    const later = adjacent[at + (hasTrait(task, 'changesKeys') ? MAX_SINGLE_KEYS : 1)];
    if (at > 0 && (entry.group?.hasReached(entry) || beginsEdits(entry, later))) break;
    // A record runs `unmanaged` for each of its directories, so it can have only one such script.
    const unmanaged = orUndefined(() => members[end - 1]?.sent?.assessment.undo?.()?.unmanaged);
    const endsSegment =
      opening !== undefined && (overlaps || unmanaged !== undefined || !canShareRecords(opening, task));
    // The timer of `confirmed` must have all records before the first change.
    if (endsSegment && (task.confirmed || sent.task.confirmed)) break;
    // The task reports an error when its turn comes, if it is still so.
    const followsJoint = members[end - 1]?.sent?.apply.joint !== undefined;
    const member = orUndefined(() =>
      planMember(candidate, at === 0 ? sent : undefined, pending, step, followsJoint),
    );
    if (member === undefined || !canShareShell({ ...member, endsSegment }, sent.task, step)) break;
    members.push({ ...member, endsSegment });
    size +=
      (member.isAssumed ? 0 : member.reply.stdout.length) + (member.change?.script.reveal().length ?? 0);
    if (endsSegment) opening = undefined;
    if (member.sent) {
      opening ??= task;
      end = members.length;
      hasWritten ||= !isReversible(task) && step.sources?.context.writeOf(task) !== undefined;
      if (canAssume)
        pending.push({ task: task.title, type: task.type, resources: member.sent.assessment.leaves?.() });
    }
    // The check that it inserts must directly follow it.
    if (task.afterHandlers && handlersBefore(entry, step.list).length > 0) break;
  }
  return members;
}

/** A payload goes to one shell, and the login user's own shell writes no records or markers. */
function canShareShell({ entry, endsSegment, change }: Planned, first: Task, step: HostStep): boolean {
  const { loginUser } = step.shell(undefined);
  if (loginUser === undefined) return true;
  const isLogin = first.options.as === loginUser;
  const isAlike = [entry.task.options.as, entry.task.probe.as].every((as) => (as === loginUser) === isLogin);
  return isAlike && !(isLogin && (endsSegment || change?.before));
}

/** Whether the task shares its write with a later one. */
function beginsEdits(entry: Entry, next: Entry | undefined): boolean {
  const key = editKey(entry);
  return key !== undefined && next !== undefined && isDeepStrictEqual(key, editKey(next));
}

/** A record has the states before and after all changes of its segment, so no change may have effects that it does not declare. */
function canShareRecords(first: Task, task: Task): boolean {
  if (!isReversible(first) || !isReversible(task) || first.options.as !== task.options.as) return false;
  if (hasTrait(first, 'changesKeys') && hasTrait(task, 'writesFile')) return true;
  return first.type === task.type || (!first.hasUndo && !task.hasUndo);
}

/**
 * @param own for the first member: the change that is being sent
 * @param followsJoint whether a joint script could make the previous change
 */
function planMember(
  { entry, relation: given, overlaps }: Candidate,
  own: TaskChange | undefined,
  pending: readonly Pending[],
  step: HostStep,
  followsJoint: boolean,
): Omit<Planned, 'endsSegment'> | undefined {
  const { index, task } = entry;
  const reply = expectedAnswer(entry, pending, step);
  const hasGuard = hasTrait(task, 'hasGuard');
  if (typeof reply !== 'object' || isRefusal(reply) || (hasGuard ? reply.stderr !== '' : reply.code !== 0))
    return undefined;
  // The paths that later tasks create are compared with a recursive task once it has finished.
  if (desiredStatesOf(task).some(({ state }) => state['recurse'])) return undefined;
  // A role that rolls back by itself decides before each script, and so does a worker, which may be stopping or replaced.
  const isScript = task.always || hasTrait(task, 'runsScript') || isHandlerTask(task);
  if (isScript && (step.isSelfContained || step.hasCheckpoints)) return undefined;
  // After the failure of another host, nothing but files may still change.
  if (step.whyStop && (task.hasUndo || !isReversible(task))) return undefined;
  // An earlier change may create the missing parent for a path of its own.
  const relation = given ?? (!own && /^orphan$/m.test(reply.stdout) ? 'needed' : undefined);
  const predicted =
    (relation || followsJoint) && task.canAssume ? predictedFor(entry, reply, pending, step) : undefined;
  const condition = predicted?.assumed?.();
  const jointTest = condition && 'test' in condition ? condition.joint : undefined;
  const assumed = relation || jointTest ? condition : undefined;
  if (relation === 'shared' && !assumed) return undefined;
  const assessment = own?.assessment ?? ((assumed && predicted) || assessAnswer(reply, entry, step));
  checkAssessment(entry, assessment, step);
  const { script: read, as: reader, isPrivate = false } = task.probe;
  const member = {
    entry,
    index,
    reply,
    overlaps,
    assessment,
    isAssumed: assumed !== undefined,
    isGuessed: reply !== step.answers.known(entry),
    jointTest,
    probe: { script: read, as: reader, isPrivate },
    found: assumed
      ? { output: assumed }
      : { output: sh`${reply.stdout}`, code: reply.code, isSilent: hasGuard },
  };
  if (assessment.changes.length === 0) return member;
  const apply = own?.apply ?? assessment.apply();
  const {
    script,
    uploads = [],
    probe = read,
    joint,
    postponable,
    report,
    identity,
    hasPlainSecrets,
    ...more
  } = apply;
  const output = assessment.expected?.();
  const isPlain = !Object.values(more).some(Boolean);
  const found = own ? member.found : withoutConsequences(member.found, assessment, reader);
  if (!output || !isPlain || !found || !step.hooks.mayJoin(task, assessment.changes)) return undefined;
  const [upload, ...others] = uploads;
  // A custom type may move its upload.
  if (others.length > 0 || (upload && CUSTOM_TYPE in task)) return undefined;
  const whole = upload ? withInlineUpload(script, upload) : script;
  if (whole === undefined) return undefined;
  const left = task.always ? undefined : { script: probe, required: { output, isSilent: hasGuard } };
  const before = own ? undefined : step.markers.before(task, assessment);
  return {
    ...member,
    found,
    sent: { task, assessment, apply },
    change: { before, script: whole, isPrivate: upload !== undefined, as: task.options.as, left },
  };
}

/** The known answer, or else a guess if an earlier change creates the probe's user. */
function expectedAnswer(entry: Entry, pending: readonly Pending[], step: HostStep): Answer {
  const known = step.answers.known(entry);
  const { as = '', guess } = entry.task.probe;
  if (typeof known !== 'object' || !isRefusal(known) || guess === undefined || step.hasGuessFailed)
    return known;
  return willHaveAccount(pending, 'user', as) ? { code: 0, stdout: guess, stderr: '' } : known;
}

/** Also requires that the change has no consequences. Undefined if the probe's user can't test that. */
function withoutConsequences(
  found: RequiredReply,
  assessment: Assessment,
  reader: string | undefined,
): RequiredReply | undefined {
  const fact = assessment.consequences?.();
  if (fact === undefined || fact.none === 'always') return found;
  if (fact.none === undefined || (fact.as ?? reader) !== reader) return undefined;
  const test = sh`${testOf(found.output)} && answer=$(eval ${fact.script.quoted()}) && ${testOf(fact.none)}`;
  return { ...found, output: { test } };
}

function predictedFor(
  entry: Entry,
  reply: Reply,
  pending: readonly Pending[],
  step: HostStep,
): Assessment | undefined {
  return orUndefined(() => assessAnswer(reply, entry, step, undefined, pending));
}
