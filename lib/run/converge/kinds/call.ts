import type { ApplyOptions } from '../../../host/session-options.ts';
import type { Called } from '../../../model/call.ts';
import { notified } from '../../../model/handler.ts';
import { isReadOnly } from '../../../model/resources/reversible.ts';
import type { Change, Task, TaskChange } from '../../../model/task.ts';
import { reasonOf } from '../../../util/errors.ts';
import { lines, sh } from '../../../util/sh.ts';
import { whyRefused } from '../approval.ts';
import { checkUntil, failed, interruptedApply, unansweredCall, withLaterTasks } from '../failures.ts';
import { checkCalls, sendCalls } from '../groups/calls.ts';
import { type Calls, callsFrom } from '../groups/members.ts';
import { type Member, TaskGroup } from '../groups/task-group.ts';
import { OK, skipped } from '../outcome.ts';
import { notifyHandlers } from '../pending-handlers.ts';
import type { HostStep, Runner } from '../step.ts';
import type { Entry } from '../task-list.ts';

type CallEntry = Entry<'call'>;
type Result = Called<Change>;

const RUN: readonly Change[] = [{ what: 'run' }];

/** A task without a probe, such as an Ansible module: a program on the host does the work, and says whether that was a change. */
export const call: Runner<'call'> = {
  async predict(entry, step) {
    const { task } = entry;
    const result = await check(entry, step, () => true);
    if (result.arguments) entry.progress.called?.(result.arguments);
    if (result.skipped !== undefined) return step.prediction.unknown(task, result.skipped);
    if (result.changes.length === 0) return step.prediction.unchanged(task);
    return step.prediction.changed(task, result, step.basis?.(sentOf(entry).assessment, task));
  },

  async apply(entry, step) {
    const { task } = entry;
    if (entry.group === undefined && !isAllowed(task, step)) {
      // The plan has no change for it, so it must not run. If it would make one now, it is refused.
      const now = step.isPlanned && (await check(entry, step, (later) => !isAllowed(later, step)));
      if (now && now.changes.length === 0 && now.skipped === undefined) return OK;
      const refusal = await whyRefused(entry, { changes: RUN }, step);
      if (refusal) return refusal;
    }
    return step.hooks.turn(entry, step, async () => {
      const result = await execute(entry, step);
      checkUntil(task, result.reply);
      if (result.changes.length > 0) return { status: 'changed', changes: result.changes };
      return result.skipped === undefined ? OK : skipped(result.skipped);
    });
  },
};

function isAllowed(task: Task, step: HostStep): boolean {
  return isReadOnly(task) || step.hooks.mayJoin(task, RUN);
}

async function check(entry: CallEntry, step: HostStep, canJoin: (task: Task) => boolean): Promise<Result> {
  const answer = entry.checked ?? (await checkCalls(callsFrom(entry, step.list, canJoin), step));
  entry.checked = undefined;
  return accept(entry, entry.kind.call.read(answer, true), step);
}

async function execute(entry: CallEntry, step: HostStep): Promise<Result> {
  entry.progress.applying();
  step.hooks.change(entry, sentOf(entry).apply, step);
  let result: Result | undefined;
  while (result === undefined) result = await receive(entry, entry.group ?? (await start(entry, step)), step);
  return accept(entry, result, step);
}

async function start(first: CallEntry, step: HostStep): Promise<TaskGroup> {
  // After a lost connection, a change can be followed only if an earlier task group has seen the host's boot.
  if (step.changes(first.task.options.on) === 0) await step.answers.of(first);
  // An executor must know of each call that it begins, so there each has its own round trip.
  const calls: Calls = step.hasCheckpoints
    ? [first]
    : callsFrom(first, step.list, (task) => isAllowed(task, step));
  return new TaskGroup(calls, (group) => sendCalls(calls, group, step));
}

/** Undefined if the task group has ended in good order before this call. */
async function receive(entry: CallEntry, group: TaskGroup, step: HostStep): Promise<Result | undefined> {
  const later = group.members.filter(({ index }) => index > entry.index).map(({ task }) => task);
  let result: Result | undefined;
  entry.group = undefined;
  try {
    const answer = await group.take(entry).catch((thrown: unknown) => {
      throw withLaterTasks(interruptedApply(thrown, entry.task), later);
    });
    if (answer === undefined) {
      const { reply } = await group.ended;
      const isOrderly = entry !== group.members[0] && typeof reply === 'object' && reply.code === 0;
      if (!isOrderly) throw unansweredCall(reply, entry.task);
    }
    result = answer && entry.kind.call.read(answer.stdout, false);
    if (result?.failure ? result.isUnstarted : !result?.changes.length) group.applied.delete(entry);
    return result;
  } finally {
    if (group.applied.has(entry)) notifyHandlers(entry.task, step.list);
    if (result === undefined || result.failure || later.length === 0) await settle(entry, group, step);
  }
}

/** Withdraws the handlers of the calls that have changed nothing, and records the other calls for undo. */
async function settle(entry: CallEntry, group: TaskGroup, step: HostStep): Promise<void> {
  // If it is unknown how far the task group has come, its other calls must fail, and not be sent again.
  if (!(await group.ended.catch(() => false))) return;
  group.release();
  const idle = group.members.filter((each) => !group.applied.has(each) && notified(each.task).length > 0);
  const script = lines(sh`:`, ...idle.map(({ task }) => step.markers.withdraw(task)));
  const plain: ApplyOptions = { title: entry.task.title, apply: { script } };
  const changes = [...group.applied].map(sentOf);
  const options =
    changes.length > 0 ? step.hooks.payload(plain, { entry, entries: [], changes }, step) : plain;
  if (idle.length === 0 && options.recording === undefined) return;
  const place = changes.length > 0 && entry.record?.();
  if (place) {
    entry.progress.applied();
    entry.progress.applying(place);
  }
  // The results of the calls hold in any case. If the host is lost, its next task finds that.
  const reply = await step.answers.send(entry, options, entry.index + 1).then((sent) => sent.reply, reasonOf);
  if (idle.length === 0 || (typeof reply === 'object' && reply.code === 0)) return;
  const why = typeof reply === 'string' ? reply : reply.stderr;
  step.warn(
    `the handlers of "${idle[0]?.task.title}" stay pending, although it has changed nothing: ${why}`,
    'pending-handler',
  );
}

/** Shows the warnings and the output of a call. @throws PlayError `failed` if it has failed */
function accept(entry: CallEntry, result: Result, step: HostStep): Result {
  const { reply, warnings, failure } = result;
  entry.reply = reply;
  for (const text of warnings) step.warn(`"${entry.task.title}": ${text}`, 'ansible');
  if (failure) throw failed(failure.what, failure);
  if (reply.stderr) for (const line of reply.stderr.split('\n')) entry.progress.line('stderr', line);
  return result;
}

/** The change of a call by itself, which identifies it in plans and journals. */
function sentOf({ task }: Member): TaskChange {
  const assessment = task.assess({ code: 0, stdout: '', stderr: '' }, []);
  return { task, assessment, apply: assessment.apply() };
}
