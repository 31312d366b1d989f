// What keeps a play from being cut into slices. Each reason is a clause that follows the name of the play.

import type { InventoryHost } from '../../../inventory/inventory.ts';
import { isTemplateRefusal } from '../../../inventory/vars/evaluation.ts';
import { behindBarrier } from '../../../model/flow/once.ts';
import { handlerTasks } from '../../../model/flow/task-handler.ts';
import { isSharedOnce } from '../../../model/flow/with-result.ts';
import { notified } from '../../../model/handler.ts';
import { supportOf } from '../../../model/kinds/support.ts';
import type { Task } from '../../../model/task.ts';
import type { PreparedRun } from '../../../run/prepare/check-input.ts';
import type { PlannedPlay } from '../../../run/prepare/plan.ts';
import { joined, type PlannedStep, plannedStepsOf } from '../../../run/prepare/steps/planned-step.ts';
import { type HostPreview, previewOf } from '../../../run/prepare/steps/preview.ts';
import { hasReadActiveHosts } from '../../../run/prepare/steps/run-vars.ts';
import { TagBook } from '../../../run/prepare/steps/tag-book.ts';
import { undoPlay } from '../../../run/schedule/batch-work.ts';
import { hostsByName } from '../../../run/schedule/hosts/shells.ts';
import { stepKey } from '../../../run/schedule/once-records.ts';
import { writeOf } from '../../../run/sources/writes.ts';
import { isSecretRefusal } from '../../../util/secrets/deferred-secret.ts';
import { isFatal } from '../../../validation/rules/warning-codes.ts';
import type { CodeTraits, OnceStep } from '../protocol.ts';
import { isRecomputed } from '../values.ts';
import { isController } from '../zones.ts';

/** One slice could change or reboot a host before another slice has read its facts. */
export const PEER_FACTS_AFFINITY = 'reads the facts of other hosts that it also changes';

/** What is known about a play before any host is contacted. */
export interface Affinities {
  why?: string | undefined;
  /** Whether it shares something in memory or on the worker's disk with other such plays. */
  isShared: boolean;
  /** Whether it may write files on the worker, or reads some there. */
  writesHere: boolean;
  readsHere: boolean;
  hasPreflight: boolean;
  /** Whether any later play may depend on what its callbacks do. */
  includesLaterPlays?: boolean;
  needsFacts: boolean;
  needsFailedHosts?: boolean;
  /** The hosts that its tasks name in `on`. */
  readonly others: Set<string>;
  /** The hosts outside the play whose facts it reads. */
  readonly factSources: Set<string>;
  /** The steps that may have tasks with `once`. */
  readonly once: (OnceStep & { isUndo: boolean; included: readonly InventoryHost[] })[];
  barriers: readonly number[];
}

/** Why a task needs the other hosts of its play on the same worker. */
export function affinityOf(task: Task): string | undefined {
  if (task.options.on === 'localhost') return 'delegates a task to localhost, which is the worker';
  if (takesTurns(task)) return 'has a task or a handler with oneAtATime';
  if (notified(task).some(handlerTasks)) return 'has a handler that is a list of tasks';
  if (isSharedOnce(behindBarrier(task))) return 'shares the result of a task with once';
  return supportOf(task).temporal === 'one worker' ? 'fetches files to the worker' : undefined;
}

/** Why the callbacks of `withResult`, or async task functions, need one process. */
export function callbackAffinity(code: CodeTraits, isResult: boolean): string | undefined {
  const unread = isResult && !code.hasCallbacks ? "its callback is outside the project's files" : undefined;
  const finding = code.sharedWrite ?? code.workerFeature ?? unread;
  return finding && `${isResult ? 'uses withResult' : 'has an async task function'}, and ${finding}`;
}

function takesTurns(task: Task): boolean {
  return [task.options, ...notified(task)].some(({ oneAtATime }) => oneAtATime !== undefined);
}

/** @throws PlayError `input` for a template or a secret that this worker can't read */
export async function affinitiesOf(
  planned: PlannedPlay,
  prepared: PreparedRun,
  code: CodeTraits = {},
): Promise<Affinities> {
  const { options } = prepared;
  const { play, roles, hosts, maxFailed } = planned;
  const plannedSteps = plannedStepsOf(planned, { options });
  const undo = play.undo && !options.check ? undoPlay(planned, hosts) : undefined;
  const undoing = undo
    ? plannedStepsOf(undo, { options: { ...options, roles: [] }, tags: new TagBook() })
    : [];
  const gates = [...(play.gates ?? []), ...roles.flatMap(({ use }) => use.gates ?? [])];
  const reading = plannedSteps.find(({ hasContext }) => hasContext);
  const groups = joined(plannedSteps, play.strategy);
  const isHere = hosts.some(isController);
  const reasons = [
    gates.length > 0 && 'has gates',
    reading && `has the role ${reading.role}, whose steps can read other hosts and use handoffs`,
    play.branches?.length && 'runs in parallel with other plays',
    plannedSteps.some(({ use }) => use?.branches?.length) && 'has roles in parallel',
    roles.some(({ usesFacts }) => usesFacts) &&
      'has a role whose variables are checked with the facts of all hosts',
    play.anyErrorsFatal && !options.check && isFatal('change-after-failure', play) && 'has anyErrorsFatal',
    play.throttle !== undefined && 'has throttle',
    isHere && 'is for localhost, which is the worker',
    options.check &&
      maxFailed !== undefined &&
      groups.length > 1 &&
      'has maxFailed and several steps in check mode',
  ];
  let end = 0;
  const ends = groups.map((group) => {
    end += group.length;
    return end;
  });
  const affinities: Affinities = {
    why: reasons.find((reason) => typeof reason === 'string'),
    isShared: gates.length > 0 || reading !== undefined,
    writesHere: isHere,
    readsHere: false,
    hasPreflight: gates.some(({ at }) => at?.includes('preflight')),
    needsFacts: false,
    others: new Set(),
    factSources: new Set(),
    once: [],
    // Check mode changes nothing that a later step could rely on, and keeps its predictions in memory.
    barriers: [0, ...(options.check ? ends.slice(-1) : ends)],
  };
  for (const plannedStep of [...plannedSteps, ...undoing].filter(({ hasContext }) => !hasContext)) {
    const found: Inspection = { affinities, plannedStep, prepared, code, mayHaveOnce: false, hasOnce: false };
    const addUnknownStep = () => {
      affinities.needsFacts = true;
      found.mayHaveOnce = true;
    };
    const { needsRun } = await previewOf(plannedStep, hosts, 'slices', {
      onHost: (own) => inspect(found, own),
      onError: (thrown, own) => (own ? addError(affinities, thrown) : addUnknownStep()),
    });
    if (needsRun) addUnknownStep();
    if (plannedStep.use && !affinities.why && (await isRecomputed(plannedStep)))
      affinities.why = `has the role ${plannedStep.role}, whose step computes new values at each call`;
    if (!found.mayHaveOnce && !found.needsFacts) continue;
    const isUndo = undoing.includes(plannedStep);
    const step = isUndo ? 0 : plannedSteps.indexOf(plannedStep);
    // With `strategy: 'free'`, the first host of this step is known only after the earlier steps.
    if (found.hasOnce && !options.check)
      affinities.barriers = [...new Set([...affinities.barriers, step])].sort((a, b) => a - b);
    affinities.once.push({
      step,
      key: stepKey(plannedStep, prepared.plays),
      isSurveyed: !found.mayHaveOnce && !isUndo,
      isUndo,
      isCertain: found.hasOnce && !options.check,
      included: hosts.filter(plannedStep.includes),
    });
  }
  return { ...affinities, needsFailedHosts: hasReadActiveHosts(planned) };
}

/** The findings for one step. */
interface Inspection {
  readonly affinities: Affinities;
  readonly plannedStep: PlannedStep;
  readonly prepared: PreparedRun;
  readonly code: CodeTraits;
  mayHaveOnce: boolean;
  hasOnce: boolean;
  needsFacts?: boolean;
}

function inspect(found: Inspection, { host, tasks = [], missing = new Set(), isAsync }: HostPreview): void {
  const { affinities, plannedStep } = found;
  if (isAsync) addCallback(found, false);
  affinities.needsFacts ||= missing.size > 0;
  found.needsFacts ||= missing.size > 0;
  found.mayHaveOnce ||= tasks.some(({ options }) => options.once);
  for (const name of missing)
    if (!hostsByName(plannedStep.planned).has(name)) affinities.factSources.add(name);
    else if (name !== host.name) affinities.why ??= PEER_FACTS_AFFINITY;
  for (const task of tasks.filter(plannedStep.selected)) inspectTask(found, host, task);
}

function addError(affinities: Affinities, thrown: unknown): void {
  if (isTemplateRefusal(thrown) || isSecretRefusal(thrown)) throw thrown;
  // It may need a value that an earlier play sets, or a file that one makes.
  affinities.why ??= 'has tasks that are not known before it begins';
  affinities.isShared = true;
  affinities.readsHere = true;
}

function inspectTask(found: Inspection, host: InventoryHost, task: Task): void {
  const { affinities, prepared } = found;
  const { inventory, check } = prepared.options;
  const { on, once = false, ...others } = task.options;
  affinities.why ??= affinityOf(task);
  if (task.continuation) addCallback(found, true);
  found.hasOnce ||= once;
  affinities.isShared ||= takesTurns(task);
  affinities.writesHere ||= task.download !== undefined || on === 'localhost';
  affinities.readsHere ||= hasSource(task);
  if (on === undefined) return;
  affinities.others.add(on);
  if (writeOf(task, host, inventory) && !writeOf({ ...task, options: others }, host, inventory)) {
    affinities.why ??= `delegates a task to ${on}, which is the worker`;
    affinities.writesHere = true;
  }
  // The predictions for a host are in the memory of one process.
  if (check && (!task.always || prepared.plays.some((play) => hostsByName(play).has(on))))
    affinities.why ??= `predicts the changes that its hosts delegate to ${on}`;
}

/** Notes a function whose tasks are known only during the run. */
function addCallback(found: Inspection, isResult: boolean): void {
  const { affinities, code } = found;
  const why = callbackAffinity(code, isResult);
  found.mayHaveOnce = true;
  affinities.readsHere = true;
  affinities.why ??= why;
  if (why !== undefined) Object.assign(affinities, { isShared: true, includesLaterPlays: true });
}

function hasSource(task: Task): boolean {
  const given = task.given?.();
  return Array.isArray(given) && typeof given[0]?.source === 'string';
}
