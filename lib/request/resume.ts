import { resolve } from 'node:path';
import { withEarlierRuns } from '../features/resume/earlier-runs.ts';
import { defaultRunsFolder } from '../journal/folder.ts';
import { Progress } from '../journal/progress.ts';
import { readRun } from '../journal/read.ts';
import { readResults } from '../journal/shared-results.ts';
import { EXIT } from '../model/results/exit-code.ts';
import type { RecordedRun } from '../model/results/recorded-run.ts';
import type { OmitOptions } from '../run/options.ts';
import { inputError } from '../util/errors.ts';
import { absolutePath } from '../util/working-directory.ts';
import { strictError } from '../validation/rules/strict.ts';

/**
 * What an earlier run finished, for the option `--resume`.
 * @param journal the setting
 * @throws PlayError `input` if that run can't be resumed with this playbook
 */
export async function finishedBy(
  run: string,
  playbook: string,
  journal: string | false | undefined,
): Promise<Pick<OmitOptions, 'finished' | 'made'>> {
  const recorded = await readRun(run, journal || defaultRunsFolder());
  refuseResume(recorded, run);
  const { start, events } = recorded;
  if (resolve(start.folder, start.playbook) !== absolutePath(playbook)) {
    throw inputError(`can't resume run ${run}: it was a run of another playbook, ${start.playbook}`, {
      next: 'ts-play runs lists the runs',
    });
  }
  // A resumed run records a finished role only when it has skipped that role successfully.
  const resumed = start.request?.resume;
  if (resumed !== undefined && !events.some(isChange)) return finishedBy(String(resumed), playbook, journal);
  if (events.some(hasRefusedSkip))
    throw inputError(`can't resume run ${run}: tasks that it should have skipped have changed`, {
      next: 'run the playbook again instead',
    });
  const progress = new Progress();
  for (const { event } of events) progress.take(event);
  return withEarlierRuns<OmitOptions>(
    { finished: (...of) => progress.finished(...of), made: (...of) => progress.made(...of) },
    { resumed: progress, results: new Map(readResults(recorded.file)) },
  );
}

type Line = RecordedRun['events'][number];

function isChange({ event }: Line): boolean {
  return event.type === 'applying' || (event.type === 'task' && event.status === 'changed');
}

function hasRefusedSkip({ event }: Line): boolean {
  return 'error' in event && event.error?.why === strictError('', 'resume-skips-change').why;
}

/** @throws PlayError `input` if the run can't be resumed */
export function refuseResume({ start, events }: RecordedRun, run: string): void {
  const last = events.at(-1)?.event;
  const why = start.check
    ? 'it was in check mode and changed nothing'
    : start.appliesPlan || start.args[0] === 'apply'
      ? 'it applied a plan, which is now out of date'
      : last?.type === 'recap' && last.exitCode === EXIT.ok && 'it finished everything';
  if (why) throw inputError(`can't resume run ${run}: ${why}`, { next: 'run the playbook again instead' });
}
