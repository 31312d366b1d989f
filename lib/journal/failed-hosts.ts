import { resolve } from 'node:path';
import type { RunStart } from '../model/results/recorded-run.ts';
import type { RunRequest } from '../model/results/run-request.ts';
import { absolutePath } from '../util/working-directory.ts';
import { defaultRunsFolder } from './folder.ts';
import { listRuns } from './list.ts';

/** The hosts that have failed or were lost in a run of this playbook and inventory, and have not finished a run since. */
export async function failedHosts({
  playbook,
  inventory = [],
  journal = defaultRunsFolder(),
}: RunRequest): Promise<readonly string[]> {
  const own = [playbook, inventory]
    .flat()
    .map((path) => absolutePath(path))
    .join();
  const failed = new Set<string>();
  const isOwn = (start: RunStart) =>
    !start.check &&
    [start.playbook, ...start.inventory].map((path) => resolve(start.folder, path)).join() === own;
  // A run does not depend on its journals.
  const runs = journal === false ? [] : await listRuns(journal, isOwn).catch(() => []);
  for (const { start, last } of runs.toReversed()) {
    if (last?.event.type !== 'recap') continue;
    // A partial run may have skipped the task that failed.
    const { tags, roles, startAtTask } = start.request ?? {};
    const isWhole = !tags?.length && !roles?.length && !startAtTask;
    for (const [host, { outcome, ...counts }] of Object.entries(last.event.hosts))
      if (counts.failed > 0 || (counts.unreachable > 0 && counts.roundTrips > 0)) failed.add(host);
      else if (isWhole && (outcome === undefined || outcome === 'ok' || outcome === 'changed'))
        failed.delete(host);
  }
  return [...failed];
}
