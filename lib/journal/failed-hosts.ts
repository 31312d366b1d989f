import { resolve } from 'node:path';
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
  // A run does not depend on its journals.
  for (const { start, last } of journal === false
    ? []
    : (await listRuns(journal).catch(() => [])).toReversed()) {
    const paths = [start.playbook, ...start.inventory].map((path) => resolve(start.folder, path));
    if (start.check || last?.event.type !== 'recap' || paths.join() !== own) continue;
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
