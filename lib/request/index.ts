import type { UndoOptions } from '../features/undo/restore/options.ts';
import { checkContext, type Given, type GivenContext, type RequestContext } from '../job/check-request.ts';
import type { Job, Project } from '../job/job.ts';
import { performOpened, type RequestResult } from '../job/perform.ts';
import { listRuns as listJournals, type RunSummary } from '../journal/list.ts';
import { readRun as readJournal } from '../journal/read.ts';
import { openPlaybook } from '../load/load-playbook.ts';
import type { ParametricPlaybook, Playbook } from '../model/play.ts';
import type { RecordedRun, RunStart } from '../model/results/recorded-run.ts';
import type { RunRequest } from '../model/results/run-request.ts';
import { asRun } from '../util/as-run.ts';
import { inputError } from '../util/errors.ts';
import { interruptible } from '../util/interrupt.ts';
import { withoutUndefined } from '../util/with-undefined.ts';
import { absolutePath, useWorkingDirectory, workingDirectory } from '../util/working-directory.ts';
import { openJob } from './job.ts';
import { openApplying, openPlanning, type PlanChanges } from './plans.ts';
import { refuseResume } from './resume.ts';
import { runsFolder } from './runs-folder.ts';
import { requestOf } from './stored.ts';

export type { Executor } from '../job/check-request.ts';
export type { PlanChanges, Project, RecordedRun, RequestContext, RequestResult, RunRequest, RunSummary };

/**
 * Runs a playbook as `ts-play PLAYBOOK` does. It uses the project's configuration, checks types, and writes a journal
 * and reports.
 * @throws PlayError `input` for mistakes that are found before any host is contacted
 */
export function runRequest(request: Given<RunRequest>, context?: GivenContext): Promise<RequestResult>;
/** The exact types come last, because `Parameters` reads this signature. */
export function runRequest(request: RunRequest, context?: RequestContext): Promise<RequestResult>;
export function runRequest(request: Given<RunRequest>, context: GivenContext = {}): Promise<RequestResult> {
  return performed(request?.playbook, context, (own) => openJob(withoutUndefined(request), own));
}

/** Like `ts-play plan`: saves the result of a dry run to a file. @throws PlayError `input` */
export function savePlan(
  request: Given<RunRequest>,
  file: string,
  context?: GivenContext,
): Promise<RequestResult>;
/** The exact types come last, because `Parameters` reads this signature. */
export function savePlan(request: RunRequest, file: string, context?: RequestContext): Promise<RequestResult>;
export function savePlan(
  request: Given<RunRequest>,
  file: string,
  context: GivenContext = {},
): Promise<RequestResult> {
  return performed(request?.playbook, context, (own) => openPlanning(withoutUndefined(request), file, own));
}

/** Like `ts-play apply`: makes the changes of a plan. @throws PlayError `input` */
export function applyPlan(
  file: string,
  changes: Given<PlanChanges> = {},
  context: GivenContext = {},
): Promise<RequestResult> {
  return performed(file, context, (own) => openApplying(file, withoutUndefined(changes), own));
}

/**
 * Like `ts-play resume`: repeats a run, but skips the roles that finished.
 * @param run its number, or the path of its journal
 * @throws PlayError `input`
 */
export function resumeRun(
  run: number | string,
  changes: Given<Partial<RunRequest>> = {},
  context: GivenContext = {},
): Promise<RequestResult> {
  return performed(`run ${run}`, context, async (own) => {
    const recorded = await readJournal(
      String(run),
      /\D/.test(String(run)) ? '' : changes.journal || (await runsFolder()),
    );
    refuseResume(recorded, String(run));
    const { start, file } = recorded;
    if (start.folder !== workingDirectory())
      throw inputError(`can't resume run ${run} here: its paths are relative to ${start.folder}`, {
        next: 'pass that directory as cwd, or start the program there',
      });
    const request = requestOf(start, withoutUndefined({ ...changes, resume: absolutePath(file) }));
    return openJob(request, { ...own, origin: 'the journal' });
  });
}

/**
 * Like `ts-play undo --yes`: rolls back a run. It uses the records on the hosts.
 * @param run its number, the path of its journal, or the name of its records; default: the last one that has changed the hosts
 * @param changes for example `check`, `limit`, or the `inventory` of a run without a journal
 * @throws PlayError `input`
 */
export function undoRun(
  run?: number | string,
  changes: Given<Partial<RunRequest>> = {},
  options: GivenContext &
    Omit<UndoOptions, 'id' | 'store'> & {
      /** Overrides the server and the default queue of a run on Temporal. With `false`, this machine connects to the hosts. */
      readonly temporal?: RunStart['temporal'] | false;
    } = {},
): Promise<RequestResult> {
  const { approve, onSelected, force, login, serial, within, temporal, ...context } = options;
  return performed('undo', context, async () =>
    (await import('./undo.ts')).openUndoing(run, withoutUndefined(changes), options as RequestContext),
  );
}

type Loading = 'playbook' | 'inventory' | 'vault' | 'signal' | 'cwd';

/** Loads the configuration, the playbook, the inventory and the variables of a request. @throws PlayError `input` */
export function loadProject(
  asked: Given<RunRequest>,
  context?: Pick<GivenContext, Loading>,
): Promise<Project>;
/** The exact types come last, because `Parameters` reads this signature. */
export function loadProject(asked: RunRequest, context?: Pick<RequestContext, Loading>): Promise<Project>;
export function loadProject(
  asked: Given<RunRequest>,
  context: Pick<GivenContext, Loading> = {},
): Promise<Project> {
  return asRun(async () => {
    checkContext(context);
    useWorkingDirectory(context.cwd);
    const { request, playbook, options } = await interruptible(context.signal, () =>
      openJob(withoutUndefined(asked), { ...(context as RequestContext), needsInventory: true }),
    );
    return { request, playbook, options };
  });
}

/** Loads the current version of a playbook file, and checks its types. @throws PlayError `input` */
export function loadPlaybook(path: string): Promise<Playbook | ParametricPlaybook> {
  return asRun(async () => (await openPlaybook(path)).playbook);
}

/**
 * Reads a journal or a plan.
 * @param run the number of a run, or a path; default: the last run
 * @param folder has the journals; default: that of the project in the working directory
 * @throws PlayError `input`
 */
export async function readRun(
  run?: number | string,
  folder?: string,
): Promise<RecordedRun & { readonly file: string }> {
  const isPath = typeof run === 'string' && /\D/.test(run);
  return readJournal(run?.toString(), isPath ? '' : (folder ?? (await asRun(runsFolder))));
}

/** The runs that have a journal, the newest first. @throws PlayError `input` */
export async function listRuns(folder?: string): Promise<readonly RunSummary[]> {
  return listJournals(folder ?? (await asRun(runsFolder)));
}

function performed(
  name: string,
  given: GivenContext,
  open: (context: RequestContext) => Promise<Job>,
): Promise<RequestResult> {
  const context = given as RequestContext;
  return asRun(async () => {
    checkContext(context);
    useWorkingDirectory(context.cwd);
    return performOpened(name, () => open(context), context);
  });
}
