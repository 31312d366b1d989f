import { resolve } from 'node:path';
import { undoName } from '../model/play.ts';
import type { RecordedRun, RunStart } from '../model/results/recorded-run.ts';
import type { RunRequest } from '../model/results/run-request.ts';
import { absolutePath } from '../util/working-directory.ts';
import { defaultRunsFolder } from './folder.ts';
import { listRuns } from './list.ts';
import { readRun } from './read.ts';

/** The most journals that are read completely, because a host may fail in every run. */
const MAX_RUNS = 10;

/**
 * For each play, the hosts that have failed or were lost in it, and have not finished it since. Only runs of this playbook
 * and inventory count.
 * @param plays the names of the playbook's plays
 */
export async function failedHosts(
  { playbook, inventory = [], journal = defaultRunsFolder() }: RunRequest,
  plays: readonly string[],
): Promise<readonly (readonly string[])[]> {
  if (journal === false) return [];
  const own = [playbook, inventory]
    .flat()
    .map((path) => absolutePath(path))
    .join();
  const isOwn = (start: RunStart) =>
    !start.check &&
    [start.playbook, ...start.inventory].map((path) => resolve(start.folder, path)).join() === own;
  /** By host, the runs that have reached it since it first failed. */
  const open = new Map<string, readonly number[]>();
  // A run does not depend on its journals.
  for (const { id, start, last } of (await listRuns(journal, isOwn).catch(() => [])).toReversed()) {
    if (last?.event.type !== 'recap') continue;
    for (const [host, { outcome = 'ok', ...counts }] of Object.entries(last.event.hosts)) {
      const hasFailed = counts.failed > 0 || (counts.unreachable > 0 && counts.roundTrips > 0);
      if (!hasFailed && isWhole(start) && (outcome === 'ok' || outcome === 'changed')) open.delete(host);
      else if (hasFailed || (open.has(host) && isWhole(start) && counts.roundTrips > 0))
        open.set(host, [...(open.get(host) ?? []), id].slice(-MAX_RUNS));
    }
  }
  const failed = plays.map(() => new Set<string>());
  for (const id of [...new Set([...open.values()].flat())].sort((a, b) => a - b)) {
    const run = await readRun(String(id), journal).catch(() => undefined);
    for (const [play, host, isOk] of run ? outcomesIn(run, plays) : [])
      if (open.get(host)?.includes(id)) failed[play]?.[isOk ? 'delete' : 'add'](host);
  }
  return failed.map((hosts) => [...hosts]);
}

/** A partial run may have skipped the task that failed. */
function isWhole({ request }: RunStart): boolean {
  const { tags, skipTags, roles, startAtTask } = request ?? {};
  return !tags?.length && !skipTags?.length && !roles?.length && !startAtTask;
}

/** The index of each play that a host has failed in or finished. A play's `undo` counts as that play. */
function* outcomesIn({ start, events }: RecordedRun, plays: readonly string[]) {
  // Plays may share a name, so each one leaves this list when it ends.
  const waiting: (string | undefined)[] = [...plays];
  const current = new Map<string, number>();
  const working = new Set<string>();
  for (const { event } of events) {
    if (event.type === 'play' && !plays.some((name) => undoName(name) === event.play))
      for (const host of event.hosts) current.set(host, waiting.indexOf(event.play));
    if (event.type === 'role') working.add(event.host);
    if (
      event.type === 'unreachable' ||
      (event.type === 'host-failed' && event.error.kind !== 'aborted') ||
      (event.type === 'task' && event.status === 'failed')
    ) {
      yield [current.get(event.host) ?? -1, event.host, false] as const;
      current.delete(event.host);
    }
    if (event.type !== 'play-end' || !waiting.includes(event.play)) continue;
    const play = waiting.indexOf(event.play);
    waiting[play] = undefined;
    for (const [host, at] of current)
      if (at === play && working.delete(host) && isWhole(start) && !event.unfinished?.includes(host))
        yield [play, host, true] as const;
  }
}
