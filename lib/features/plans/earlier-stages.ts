import { defaultRunsFolder, runFile } from '../../journal/folder.ts';
import { listRuns } from '../../journal/list.ts';
import { readResults } from '../../journal/shared-results.ts';
import { EXIT } from '../../model/results/exit-code.ts';
import type { RecordedRun } from '../../model/results/recorded-run.ts';
import type { ScriptResult } from '../../model/task.ts';
import { processPath } from '../../util/working-directory.ts';

/** The hosts that a successful `apply --limit` of this plan has changed, and the shared results of these stages. */
export async function earlierStages(
  plan: RecordedRun,
  journal: string | false = defaultRunsFolder(),
): Promise<{ readonly hosts: readonly string[]; readonly results: Map<string, ScriptResult> }> {
  // A run does not depend on its journals. Without them, every host is compared with the plan.
  const runs = journal === false ? [] : await listRuns(journal).catch(() => []);
  const hosts = new Set<string>();
  const results = new Map<string, ScriptResult>();
  for (const { id, start, last } of runs.toReversed()) {
    if (start.partOfPlan !== plan.start.started || last?.event.type !== 'recap') continue;
    if (last.event.exitCode !== EXIT.ok) continue;
    for (const [name, { changed }] of Object.entries(last.event.hosts)) if (changed > 0) hosts.add(name);
    for (const [key, result] of readResults(runFile(processPath(journal || ''), id)))
      results.set(key, result);
  }
  return { hosts: [...hosts], results };
}
