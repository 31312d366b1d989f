import { isDeepStrictEqual } from 'node:util';
import { hashOf } from '../../model/change-identity.ts';
import type { Basis, RunEvent, TaskRef } from '../../model/results/events.ts';
import type { Change } from '../../model/task.ts';
import type { TaskEvent } from '../../report/state.ts';
import { describeChanges, describeUnmasked } from '../../report/text/changes.ts';
import type { Proposal } from '../../run/options.ts';
import { isMaskOf } from '../../util/secrets/masked-diff.ts';
import { withoutSecrets } from '../../util/secrets/redact.ts';
import { unifiedDiff } from '../../util/text/diff.ts';
import { UNLISTED } from './basis.ts';

type Part = Exclude<keyof Basis, 'want' | 'rendered' | 'goal'>;

/** What a prediction rests on, for people. */
const PARTS: Readonly<Record<Part, string>> = {
  address: "the host's address",
  state: "the host's state before the change",
  script: 'the script or the user of the change',
  secrets: 'a text with a secret, in the change or on the host,',
};

/** The tasks that a run in check mode found changes for, or could not predict with certainty, by host. */
export type Predicted = ReadonlyMap<string, readonly TaskEvent[]>;

/** Reads the predictions from the events of a run in check mode. */
export function predictedBy(events: readonly RunEvent[]): Predicted {
  const tasks = events.filter((event) => event.type === 'task');
  return Map.groupBy(
    tasks.filter(({ status, dependsOn }) => dependsOn || (status !== 'ok' && status !== 'skipped')),
    ({ host }) => host,
  );
}

/** The first task whose prediction differs from the plan. */
export interface Difference {
  readonly task: TaskEvent;
  readonly why: string;
}

/** How the prediction for a host differs from the planned one; undefined if it is the same. */
export function differenceOf(
  planned: readonly TaskEvent[],
  now: readonly TaskEvent[],
): Difference | undefined {
  const left = planned.filter(({ status }) => status !== 'ok');
  for (const task of now.filter(({ status }) => status !== 'ok')) {
    const at = left.findIndex((other) => isSameTask(other, task) && isSameResult(other, task));
    if (at >= 0) left.splice(at, 1);
    else
      return {
        task,
        why: changeOf(
          left.find((other) => isSameTask(other, task)),
          task,
        ),
      };
  }
  const [gone] = left;
  return gone && { task: gone, why: `"${gone.task}": planned: ${resultOf(gone)}; now: no change` };
}

/** Why a change is not in the plan; undefined if it is. A task that was uncertain may make any change towards its goal. */
export function unplanned(planned: readonly TaskEvent[], proposal: Proposal): string | undefined {
  const stands = (task: TaskEvent) =>
    proposal.follows?.some((title) => isSameTask(task, { ...proposal, task: title }));
  if (planned.some((task) => task.status === 'unknown' && stands(task))) return undefined;
  const same = planned.filter((task) => isSameTask(task, proposal));
  const keepsGoal = ({ basis }: TaskEvent) => basis?.goal === undefined || basis.goal === goalOf(proposal);
  if (same.some((task) => (isUncertain(task) && keepsGoal(task)) || isWithin(proposal.changes, task)))
    return undefined;
  if (same.some(isUncertain))
    return "the task's arguments or content have changed since the plan was checked";
  const [task] = same;
  const [before, after] = [task ? resultOf(task) : 'no change', describeUnmasked(proposal.changes)];
  return `planned: ${before}; needed: ${after}${before === after ? ', but with another diff' : ''}`;
}

/** The task that stands for the tasks that the self-contained roles could not list, if a plan has one. */
export function unlistedIn(events: readonly RunEvent[]): TaskEvent | undefined {
  return events
    .filter((event) => event.type === 'task')
    .find(({ status, reason }) => status === 'unknown' && reason === UNLISTED);
}

/** Identifies the state that a task wants, within this process. */
export function goalOf({ resources }: Pick<Proposal, 'resources'>): string {
  return hashOf(resources?.map(({ kind, id, state }) => [kind, id, state]));
}

/** Whether the task's changes are unknown, or depend on unpredicted effects of earlier tasks. */
export function isUncertain({ status, dependsOn }: TaskEvent): boolean {
  return status === 'unknown' || dependsOn !== undefined;
}

/** Whether a task has made a change that the plan does not list. */
export function isBeyondPlan(planned: readonly TaskEvent[], made: TaskEvent): boolean {
  const lists = (task: TaskEvent) =>
    task.status === 'would change' && isSameTask(task, made) && isWithin(made.changes, task);
  return made.status === 'changed' && !planned.some(lists);
}

function changeOf(planned: TaskEvent | undefined, now: TaskEvent): string {
  const before = planned ? resultOf(planned) : 'no change';
  const after = resultOf(now);
  if (before !== after) return `"${now.task}": planned: ${before}; now: ${after}`;
  const other = otherPart(planned?.basis, now.basis);
  if (now.status === 'unknown' && other === 'secrets')
    return `"${now.task}": the task's arguments or content have changed`;
  return `"${now.task}": ${other === undefined ? 'the diff' : PARTS[other]} is not the same`;
}

function otherPart(one: Basis | undefined, other: Basis | undefined): Part | undefined {
  return (Object.keys(PARTS) as Part[]).find((part) => !isDeepStrictEqual(one?.[part], other?.[part]));
}

function resultOf({ status, changes }: TaskEvent): string {
  return status === 'would change' ? describeChanges(changes) : status;
}

export function isSameTask(one: Omit<TaskRef, 'id'>, other: Omit<TaskRef, 'id'>): boolean {
  return (
    one.play === other.play &&
    one.role === other.role &&
    withoutSecrets(one.task) === withoutSecrets(other.task)
  );
}

function isSameResult(one: TaskEvent, other: TaskEvent): boolean {
  return (
    one.status === other.status &&
    otherPart(one.basis, other.basis) === undefined &&
    one.changes.length === other.changes.length &&
    one.changes.every((change, index) => isSameChange(change, other.changes[index])) &&
    // Either run may have known more secrets when it emitted the event.
    (isSameDiff(one.diff, other.diff) || isSameDiff(other.diff, one.diff))
  );
}

/**
 * Whether the plan has all these changes. Fewer are fine: an earlier task may have made one of them, too. They may also start from
 * another state, which earlier tasks have made.
 */
function isWithin(changes: readonly Change[], planned: TaskEvent): boolean {
  const diff = changes.flatMap(({ text }) => (text ? [unifiedDiff(text)] : [])).join('\n');
  return (
    changes.every((change) =>
      planned.changes.some((other) =>
        isSameChange({ ...change, from: undefined }, { ...other, from: undefined }),
      ),
    ) &&
    (diff === '' || isSameDiff(diff, planned.diff))
  );
}

function isSameDiff(diff = '', masked = ''): boolean {
  return isMaskOf(diff, masked) || isMaskOf(withoutSecrets(diff), withoutSecrets(masked));
}

function isSameChange(one: Change, other: Change | undefined): boolean {
  const textOf = ({ what, from, to }: Change) => withoutSecrets(JSON.stringify([what, from, to]));
  return other !== undefined && textOf(one) === textOf(other);
}
