import { BUILT_AT } from '../../model/built-at.ts';
import { hashOf } from '../../model/change-identity.ts';
import { isRescue } from '../../model/flow/block.ts';
import { isInHandler } from '../../model/flow/handler-block.ts';
import { isOnceBarrier } from '../../model/flow/once.ts';
import { isHandlerTask, tasksOfHandler } from '../../model/handler.ts';
import { desiredStatesOf } from '../../model/resources/desired-state.ts';
import type { TaskRef } from '../../model/results/events.ts';
import type { Assessment, Task } from '../../model/task.ts';
import { filePlace, type Place } from '../../util/errors.ts';
import { maskedDiff } from '../../util/secrets/masked-diff.ts';
import { callerLine } from '../../util/stack.ts';
import { transferBar } from '../../util/text/transfer-bar.ts';
import type { TaskOutcome } from '../converge/outcome.ts';
import type { Progress } from '../converge/progress.ts';
import { eventError } from '../emit.ts';
import { INPUTS } from '../predict/basis.ts';
import { taskPreview } from '../predict/task-preview.ts';
import type { PlannedStep } from '../prepare/steps/planned-step.ts';
import { adviseBecome } from './hosts/permission.ts';
import type { Running } from './running.ts';

/**
 * Converts the progress of a task to events.
 * @param canBecome whether `-b` would let the task run as another user
 */
export function taskEvents(
  task: Task,
  of: Pick<TaskRef, 'play' | 'role' | 'step' | 'host'>,
  running: Running,
  canBecome: () => boolean,
  plannedStep?: Pick<PlannedStep, 'selected' | 'isSelfContained'>,
  userOf?: () => string | undefined,
): Progress {
  const { emit, ids, options } = running;
  const label = options.check && task.call?.isRemoval ? `${task.title} (state: absent)` : task.label;
  const newRef = (): TaskRef => ({
    id: `${of.play}/${++ids.last}`,
    ...of,
    task: shownTitle(task),
    ...(label && { label: shownTitle({ ...task, title: label }) }),
  });
  let current: TaskRef | undefined = isOnceBarrier(task) ? undefined : newRef();
  const ref = (): TaskRef => {
    // A handler that runs again after its result is a new task for reporters, and so is a barrier that fails.
    if (current === undefined) emit({ type: 'role', ...of, tasks: [task.title] });
    current ??= newRef();
    return current;
  };
  let predicted: Assessment | undefined;
  let callArguments: Readonly<Record<string, unknown>> | undefined;
  const forReview = ({ status, dependsOn }: TaskOutcome, diff = '') => {
    const { diffScripts = true, drift, basis } = options;
    // A command that reports no change is skipped in check mode, and a rescue runs only after a failure.
    const mayRun =
      status === 'skipped'
        ? predicted || (isRescue(task) && !drift)
        : status !== 'ok' || (dependsOn && (!task.resources?.length || isHandlerTask(task)));
    const preview =
      diffScripts &&
      mayRun &&
      plannedStep?.selected(task) &&
      taskPreview(task, diff, predicted, { ...plannedStep, user: userOf?.(), callArguments });
    return { ...(preview && { preview }), ...(basis && { inputs: Reflect.get(options, INPUTS)?.(task) }) };
  };
  return {
    predicted(assessment) {
      predicted = assessment;
    },
    called(args) {
      callArguments = args;
    },
    show(text) {
      const { play, role, host } = of;
      emit({ type: 'report', play, role, title: `${host}: ${shownTitle(task)}`, text, data: { host, text } });
    },
    applying: (record) => emit({ type: 'applying', ...ref(), ...(record && { record }) }),
    applied: () => emit({ type: 'applied', ...ref() }),
    line: (stream, line) => emit({ type: 'output', stream, line, ...ref() }),
    transfer: (transfer) =>
      emit({ type: 'output', stream: 'stderr', line: transferBar(transfer), transfer, ...ref() }),
    done(outcome) {
      if (isOnceBarrier(task) && !outcome.error) return;
      const { error } = outcome;
      const isAdvised = error && (task.options.as ?? task.options.on) === undefined && canBecome();
      const shown = isAdvised ? { ...outcome, error: adviseBecome(error) } : outcome;
      const place = error && error.where.file === undefined ? (outcome.builtAt ?? placeOf(task)) : undefined;
      const result = taskResult(shown, place, diffOf(task, outcome, running), options.check);
      const followUpFor = task.followUpFor ?? (isHandlerTask(task) || isInHandler(task) ? of.host : '');
      emit({
        type: 'task',
        ...ref(),
        ...result,
        ...(options.check && options.diff && forReview(outcome, result.diff)),
        ...(task.options.once && { once: true }),
        ...(result.status === 'changed' && stateIdOf(task, of.host, running)),
        ...(result.status === 'changed' &&
          (isInHandler(task) || tasksOfHandler(task)) && { inHandler: true }),
        ...(task.isAuxiliary && !error && { auxiliary: true }),
        ...(options.drift && followUpFor && { followUpFor }),
        ...(task.isSelfExplanatory && { selfExplanatory: true }),
      });
      if (isHandlerTask(task)) current = undefined;
    },
  };
}

/** The line that has built the task. A handler without a line of its own gets that of a task that notifies it. */
function placeOf(task: Task): Place | undefined {
  const lineOf = (built: object = {}) => callerLine(Reflect.get(built, BUILT_AT));
  return isHandlerTask(task)
    ? (lineOf(task.handler) ?? callerLine(task.handler.script.source?.place) ?? lineOf(task.notifier()))
    : lineOf(task);
}

/** With this id, `resume` finds the changes that a play with `always` has reverted. */
function stateIdOf(task: Task, host: string, { playbook, redactor }: Running): { stateId?: string } {
  if (task.always || !playbook.plays.some(({ always }) => always)) return {};
  const name = desiredStatesOf(task)[0]?.name ?? task.title;
  return {
    stateId: isHandlerTask(task) ? '' : hashOf([task.options.on ?? host, redactor.clean(name)]).slice(0, 12),
  };
}

function diffOf(task: Task, { changes }: TaskOutcome, { secretFiles }: Running): string {
  const diffs = changes.flatMap(({ text }) =>
    text && secretFiles ? maskedDiff(text, secretFiles.has(task, text.path)) : [],
  );
  return diffs.join('\n');
}

/** The title of a task in events. */
export function shownTitle(task: Task): string {
  const { on } = task.options;
  return on === undefined || isHandlerTask(task) ? task.title : `${task.title} (on ${on})`;
}

function taskResult(
  { status, changes, error, reason, dependsOn, basis, review = {}, reply, durationMs }: TaskOutcome,
  builtAt: Place | undefined,
  diff: string,
  check = false,
) {
  return {
    status: check && status === 'changed' ? ('would change' as const) : status,
    changes: changes.map(({ what, from, to }) => ({ what, from, to })),
    durationMs,
    ...(diff ? { diff } : {}),
    ...(error ? { error: { ...eventError(error), ...(builtAt && { builtAt: filePlace(builtAt) }) } } : {}),
    ...(reason === undefined ? {} : { reason }),
    ...(dependsOn && { dependsOn }),
    ...(basis === undefined ? {} : { basis }),
    ...(Object.keys(review).length > 0 && { review }),
    ...(reply && { code: reply.code }),
  };
}
