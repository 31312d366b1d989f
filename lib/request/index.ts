import { checkContext, type RequestContext } from '../job/check-request.ts';
import type { Job, Project } from '../job/job.ts';
import { performOpened, type RequestResult } from '../job/perform.ts';
import { listRuns as listJournals, type RunSummary } from '../journal/list.ts';
import { readRun as readJournal } from '../journal/read.ts';
import { openPlaybook } from '../load/load-playbook.ts';
import type { ParametricPlaybook, Playbook } from '../model/play.ts';
import type { RecordedRun, RunStart } from '../model/results/recorded-run.ts';
import type { RunRequest } from '../model/results/run-request.ts';
import { asRun } from '../run/as-run.ts';
import type { UndoOptions } from '../undo/restore/options.ts';
import { inputError } from '../util/errors.ts';
import { interruptible } from '../util/interrupt.ts';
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
export function runRequest(request: RunRequest, context: RequestContext = {}): Promise<RequestResult> {
  return performed(request?.playbook, context, () => openJob(request, context));
}

/** Like `ts-play plan`: saves the result of a dry run to a file. @throws PlayError `input` */
export function savePlan(
  request: RunRequest,
  file: string,
  context: RequestContext = {},
): Promise<RequestResult> {
  return performed(request?.playbook, context, () => openPlanning(request, file, context));
}

/** Like `ts-play apply`: makes the changes of a plan. @throws PlayError `input` */
export function applyPlan(
  file: string,
  changes: PlanChanges = {},
  context: RequestContext = {},
): Promise<RequestResult> {
  return performed(file, context, () => openApplying(file, changes, context));
}

/**
 * Like `ts-play resume`: repeats a run, but skips the roles that finished.
 * @param run its number, or the path of its journal
 * @throws PlayError `input`
 */
export function resumeRun(
  run: number | string,
  changes: Partial<RunRequest> = {},
  context: RequestContext = {},
): Promise<RequestResult> {
  return performed(`run ${run}`, context, async () => {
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
    return openJob(requestOf(start, { ...changes, resume: absolutePath(file) }), {
      ...context,
      origin: 'the journal',
    });
  });
}

/**
 * Like `ts-play undo --yes`: rolls back a run. It uses the records on the hosts.
 * @param run its number, the path of its journal, or the name of its records; default: the last one that has changed something
 * @param changes for example `check`, `limit`, or the `inventory` of a run without a journal
 * @throws PlayError `input`
 */
export function undoRun(
  run?: number | string,
  changes: Partial<RunRequest> = {},
  options: RequestContext &
    Omit<UndoOptions, 'id' | 'store'> & {
      /** Overrides the server and the default queue of a run on Temporal. With `false`, this machine connects to the hosts. */
      readonly temporal?: RunStart['temporal'] | false;
    } = {},
): Promise<RequestResult> {
  const { approve, force, login, serial, within, temporal, ...context } = options;
  return performed('undo', context, async () =>
    (await import('./undo.ts')).openUndoing(run, changes, options),
  );
}

/** Loads the configuration, the playbook, the inventory and the variables of a request. @throws PlayError `input` */
export function loadProject(
  asked: RunRequest,
  context: Pick<RequestContext, 'playbook' | 'inventory' | 'vault' | 'signal' | 'cwd'> = {},
): Promise<Project> {
  return asRun(async () => {
    checkContext(context);
    useWorkingDirectory(context.cwd);
    const { request, playbook, options } = await interruptible(context.signal, () =>
      openJob(asked, { ...context, needsInventory: true }),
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

function performed(name: string, context: RequestContext, open: () => Promise<Job>): Promise<RequestResult> {
  return asRun(async () => {
    checkContext(context);
    useWorkingDirectory(context.cwd);
    return performOpened(name, open, context);
  });
}
