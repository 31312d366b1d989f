// One deployment may take several runs: a failed run, then retries or `resume`. The journals name the candidates, and the records decide.

import { existsSync } from 'node:fs';
import { basename, resolve } from 'node:path';
import type { RecordPlace } from '../../../model/resources/undo.ts';
import { isRecordsUpdate, RECORDS_UPDATE, type TaskRef } from '../../../model/results/events.ts';
import { EXIT } from '../../../model/results/exit-code.ts';
import type { RecordedRun } from '../../../model/results/recorded-run.ts';

/** A run that starts later than this after a failed run is not treated as its retry. */
export const RETRY_MS = 60 * 60 * 1000;

/** A run that may have to be rolled back together with the later runs. */
export interface Attempt {
  readonly places: readonly RecordPlace[];
  /** `resumed` and `retried`: by the next attempt. `previous`: it is unrelated, but the later runs reported no change. */
  readonly relation: 'selected' | 'resumed' | 'retried' | 'previous';
  readonly number: number;
  readonly failedHosts: readonly string[];
  /** The hosts on which every change has failed. A refused change leaves no records. */
  readonly unchangedHosts?: ReadonlySet<string>;
  /** The number of a failed run shortly before, which stays because this run did other work. */
  leaves?: number;
  /** Whether the latest run has failed, and belongs to another playbook. */
  readonly isForeign?: boolean;
}

/** `latest` is set if the operator has named no run: the newest run, even if it has changed nothing. */
export type Journal = RecordedRun & { readonly file: string; readonly latest?: RecordedRun };

export function placesOf({ events }: RecordedRun): readonly RecordPlace[] {
  return events.flatMap(({ event }) => (event.type === 'applying' && event.record ? event.record : []));
}

/** The names of the records, newest first. A Temporal run of an earlier version has several. */
export function idsOf(places: readonly RecordPlace[]): readonly string[] {
  return [...new Set(places.map(({ id }) => id))].reverse();
}

/** The places on a host that must have records. */
export function changedPlaces({ places, unchangedHosts }: Attempt, host: string): readonly RecordPlace[] {
  return unchangedHosts?.has(host) ? [] : places.filter((place) => place.host === host);
}

function unchangedHosts(run: RecordedRun): ReadonlySet<string> {
  const failed = new Set(tasksWith(run, 'failed').map(({ id }) => id));
  const changing = run.events.flatMap(({ event }) =>
    event.type === 'applying' && event.record && !failed.has(event.id) ? event.record.host : [],
  );
  const changed = new Set([...changing, ...tasksWith(run, 'changed').map(({ host }) => host)]);
  return new Set(placesOf(run).map(({ host }) => host)).difference(changed);
}

/** The tasks of a handler only finish the change that has notified it. */
export function hasChangedTask({ events }: RecordedRun): boolean {
  return events.some(
    ({ event }) =>
      event.type === 'task' && event.status === 'changed' && !event.inHandler && !isRecordsUpdate(event),
  );
}

/**
 * The selected run and its earlier attempts, newest first.
 * @param earlier the earlier runs with the same inventory, newest first
 * @param isNamed whether the operator gave its number; then only the runs that it resumed belong to it
 */
export async function attemptsOf(
  selected: Journal,
  earlier: AsyncIterable<Journal>,
  isNamed: boolean,
): Promise<readonly Attempt[]> {
  const attemptOf = (run: Journal, relation: Attempt['relation']): Attempt => ({
    places: placesOf(run),
    relation,
    number: numberOf(run.file),
    failedHosts: hostsWith(run, 'failed', 'unreachable'),
    unchangedHosts: unchangedHosts(run),
    isForeign: selected.latest !== undefined && isForeign(run, selected.latest),
  });
  const first = attemptOf(selected, 'selected');
  const attempts = [first];
  const included = [selected];
  let [later, hasChanged] = [selected, hasChangedTask(selected)];
  for await (const run of earlier) {
    const resumed = later.start.request?.resume;
    const places = placesOf(run);
    if (resumed !== undefined) {
      if (numberOf(String(resumed)) !== numberOf(run.file)) continue;
      attempts.push(attemptOf(run, 'resumed'));
    } else if (isNamed || (places.length === 0 && hasChangedTask(run))) break;
    else if (isRetry(later, run)) {
      if (places.length > 0 && included.some((each) => hasOtherWork(each, run))) {
        first.leaves = numberOf(run.file);
        break;
      }
      attempts.push(attemptOf(run, 'retried'));
    } else if (places.length === 0) continue;
    else if (hasChanged) break;
    else attempts.push(attemptOf(run, 'previous'));
    included.push(run);
    [later, hasChanged] = [run, hasChanged || hasChangedTask(run)];
  }
  return attempts.filter(({ places }) => places.length > 0);
}

function isForeign(run: RecordedRun, latest: RecordedRun): boolean {
  if (!hasFailed(latest) && hostsWith(latest, 'ok', 'changed').length > 0) return false;
  const pathOf = ({ start }: RecordedRun) => resolve(start.folder, start.playbook);
  const changed = new Set(tasksWith(run, 'changed').map(keyOf));
  const isRenamed =
    !existsSync(pathOf(run)) && tasksWith(latest, 'ok', 'failed').some((task) => changed.has(keyOf(task)));
  return pathOf(run) !== pathOf(latest) && !isRenamed;
}

const tasksWith = ({ events }: RecordedRun, ...statuses: readonly string[]): readonly TaskRef[] =>
  events.flatMap(({ event }) => (event.type === 'task' && statuses.includes(event.status) ? event : []));

const keyOf = ({ host, play, role, task }: TaskRef): string => [host, play, role, task].join('\n');

function hostsWith({ events }: RecordedRun, ...outcomes: readonly unknown[]): readonly string[] {
  const last = events.at(-1)?.event;
  const hosts = Object.entries(last?.type === 'recap' ? last.hosts : {});
  return hosts.flatMap(([name, { outcome }]) => (outcomes.includes(outcome) ? name : []));
}

/** Whether a run has changed what a failed run had found correct, or has a new change for a host that had finished. */
function hasOtherWork(later: RecordedRun, failed: RecordedRun): boolean {
  const changed = new Set(tasksWith(failed, 'changed').map(keyOf));
  const correct = new Set(tasksWith(failed, 'ok').map(keyOf));
  const finished = new Set(hostsWith(failed, 'ok', 'changed'));
  return tasksWith(later, 'changed').some(
    (task) => !changed.has(keyOf(task)) && (correct.has(keyOf(task)) || finished.has(task.host)),
  );
}

/** The number of a run, from that number or the path of its journal. */
export function numberOf(journal: string): number {
  return Number.parseInt(basename(journal), 10);
}

/** Whether a run repeats the tasks of a run that failed shortly before. */
function isRetry(later: RecordedRun, run: RecordedRun): boolean {
  const ended = Date.parse(run.start.started) + (run.events.at(-1)?.at ?? 0);
  if (later.start.playbook !== run.start.playbook || Date.parse(later.start.started) - ended > RETRY_MS)
    return false;
  const titles = new Set(later.events.flatMap(({ event }) => (event.type === 'task' ? event.task : [])));
  const changed = tasksWith(run, 'changed');
  // The removals of a `pruned` block do not recur once their step has finished.
  const hasPruned = (task: TaskRef) =>
    changed.some((each) => keyOf(each) === keyOf({ ...task, task: RECORDS_UPDATE }));
  const isRepeated = changed.every((task) => titles.has(task.task) || hasPruned(task));
  return isRepeated && hasFailed(run);
}

/** A host that was never reached does not count: a fleet may always have one. */
export function hasFailed(run: RecordedRun): boolean {
  const last = run.events.at(-1)?.event;
  if (last?.type !== 'recap') return true;
  if (last.exitCode !== EXIT.unreachable) return last.exitCode !== EXIT.ok;
  return placesOf(run).some(({ host }) => last.hosts[host]?.unreachable || last.hosts[host]?.failed);
}
