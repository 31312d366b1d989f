import { defaultRunsFolder } from '../journal/folder.ts';
import { listRuns } from '../journal/list.ts';
import { EXIT } from '../model/results/exit-code.ts';
import type { RecordedRun } from '../model/results/recorded-run.ts';

/** The hosts that a successful `apply --limit` of this plan has changed, according to the journals. */
export async function appliedHosts(
  plan: RecordedRun,
  journal: string | false = defaultRunsFolder(),
): Promise<readonly string[]> {
  // A run does not depend on its journals. Without them, every host is compared with the plan.
  const runs = journal === false ? [] : await listRuns(journal).catch(() => []);
  const hosts = runs.flatMap(({ start, last }) => {
    if (start.partOfPlan !== plan.start.started || last?.event.type !== 'recap') return [];
    return last.event.exitCode === EXIT.ok ? Object.entries(last.event.hosts) : [];
  });
  return [...new Set(hosts.flatMap(([name, { changed }]) => (changed > 0 ? name : [])))];
}
