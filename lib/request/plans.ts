import { runOfPlan } from '../features/plans/apply.ts';
import { earlierStages } from '../features/plans/earlier-stages.ts';
import { planAt, readPlan, refuseOtherSources } from '../features/plans/file.ts';
import { withEarlierRuns } from '../features/resume/earlier-runs.ts';
import { checkRequest } from '../job/check-request.ts';
import type { Job } from '../job/job.ts';
import { openPlaybook } from '../load/load-playbook.ts';
import { useTypeCheck } from '../load/type-check-switch.ts';
import type { RunRequest } from '../model/results/run-request.ts';
import { inputError } from '../util/errors.ts';
import { quote } from '../util/sh.ts';
import { processPath } from '../util/working-directory.ts';
import { type Opening, openJob } from './job.ts';
import { requestOf } from './stored.ts';

/** What `apply` may change of its plan's request. The plan decides on the playbook and on its tasks. */
export type PlanChanges = Partial<Omit<RunRequest, (typeof FIXED)[number]>>;

const FIXED = [
  'playbook',
  'roles',
  'tags',
  'skipTags',
  'startAtTask',
  'resume',
  'check',
  'drift',
  'write',
] as const;

/** The job that writes the plan of a request to a file. @throws PlayError `input` */
export async function openPlanning(request: RunRequest, file: string, opening: Opening): Promise<Job> {
  checkRequest(request);
  refuseFields(request, ['resume', 'drift'], opening);
  useTypeCheck(request.typeCheck);
  // Before the configuration and the inventory, whose files are not the playbook's.
  const loaded = await openPlaybook(request.playbook);
  const job = await openJob(
    { ...request, check: true, write: false },
    { ...opening, playbook: loaded.playbook },
  );
  const { execute, document } = planAt(processPath(file), loaded);
  return { ...job, execute, documents: [document] };
}

/** The job that makes the changes of a plan. @throws PlayError `input` */
export async function openApplying(file: string, changes: PlanChanges, opening: Opening): Promise<Job> {
  refuseFields(changes, FIXED, opening);
  const plan = await readPlan(file);
  // These said how the plan was made and shown.
  const {
    check: _check,
    write: _write,
    diff: _diff,
    scripts: _scripts,
    report: _report,
    junit: _junit,
    ...planned
  } = requestOf(plan.start);
  const request = requestOf({ ...plan.start, request: planned }, changes);
  useTypeCheck(request.typeCheck);
  const loaded = await openPlaybook(request.playbook);
  refuseOtherSources(plan, loaded);
  const job = await openJob(request, {
    ...opening,
    playbook: loaded.playbook,
    origin: 'the plan',
    usage: `ts-play apply ${quote(file)}`,
  });
  const isLimited = changes.limit !== undefined;
  const { hosts, results } = await earlierStages(plan, job.request.journal);
  return {
    ...job,
    options: withEarlierRuns(job.options, { results }),
    execute: runOfPlan(plan, isLimited, hosts),
    appliesPlan: true,
    planFile: file,
    partOfPlan: isLimited ? plan.start.started : undefined,
  };
}

function refuseFields(
  given: Partial<RunRequest>,
  fields: readonly (keyof RunRequest)[],
  { playbook }: Opening,
): void {
  if (playbook)
    throw inputError('a plan needs a playbook in a file, so that changes to the playbook can be detected');
  const found = fields.find((field) => given[field] !== undefined);
  if (found) throw inputError(`the option ${found} can't be used with a plan`, { next: 'remove it' });
}
