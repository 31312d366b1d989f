import { inPlaybook } from '../inventory/vars/templates.ts';
import { findPlaybook, playbookFolder } from '../load/find-playbook.ts';
import { openPlaybook } from '../load/load-playbook.ts';
import type { ParametricPlaybook, Playbook } from '../model/play.ts';
import type { RunRequest } from '../model/results/run-request.ts';
import type { RunDocument } from '../report/documents.ts';
import type { RunOptions } from '../run/options.ts';
import { defaultCacheDir } from '../run/options.ts';
import type { execute } from '../run/run.ts';
import { inputError } from '../util/errors.ts';
import { readAll } from '../util/mistakes.ts';
import type { RequestContext } from './check-request.ts';
import { checkRequest } from './check-request.ts';
import { finishedBy } from './resume.ts';
import type { Settled } from './sources.ts';
import { readSources, restoredVars, settle, withVars } from './sources.ts';

/** What a request names, loaded. `run`, `prepare` and `lintPlaybook` take its playbook and its options. */
export interface Project {
  /** With the settings of the project. */
  readonly request: RunRequest;
  /** The loaded playbook. */
  readonly playbook: Playbook | ParametricPlaybook;
  readonly options: RunOptions;
}

/** A request that is ready to be performed. */
export interface Job extends Project {
  /** Without the settings, which may have changed when the request is used again. */
  readonly asked: RunRequest;
  /** For plans: runs the playbook instead of {@link execute}. */
  readonly execute?: typeof execute;
  /** Files that describe the run, in addition to those of the request. */
  readonly documents?: readonly RunDocument[];
  readonly appliesPlan?: boolean;
  /** The plan that the job applies. */
  readonly planFile?: string;
  /** Identifies the plan, if the job applies it with a limit. */
  readonly partOfPlan?: string | undefined;
  /** The request for an executor, if the checks before the run are done, or are left to it. */
  readonly checked?: RunRequest;
}

/** How to open a request. */
export interface Opening extends Pick<RequestContext, 'playbook' | 'inventory' | 'vault'> {
  /** For errors: what the user typed, without options. */
  readonly usage?: string;
  /** For errors: where the request was stored. */
  readonly origin?: string;
  /** Called before the inventory is read. */
  onSettled?(settled: Settled): void;
}

/** Loads what a request names, within the current run. @throws PlayError `input` */
export async function openJob(wanted: RunRequest, opening: Opening): Promise<Job> {
  checkRequest(wanted);
  // Without the mark, a resumed run or a plan would go to the hosts of the project's inventory.
  const asked = opening.inventory === undefined ? wanted : { ...wanted, ownInventory: true };
  const { playbook: given } = asked;
  const { usage = `ts-play ${given}`, origin = 'the request' } = opening;
  const settled = await settle(asked, opening.vault);
  opening.onSettled?.(settled);
  const { request } = settled;
  if (opening.playbook === undefined) findPlaybook(given);
  if (request.becomeUser !== undefined && !request.become) {
    throw inputError('--become-user has no effect without -b', {
      next: `${usage} -b --become-user ${request.becomeUser} …`,
    });
  }
  const [playbook, { inventory, extra }] = await readAll([
    opening.playbook ?? openPlaybook(given).then((loaded) => loaded.playbook),
    readSources(settled, usage, opening.inventory),
  ]);
  const options: RunOptions = {
    ...optionsOf(request),
    ...(settled.settings.secretStringMethods === false && { secretStringMethods: false }),
    inventory: inPlaybook(inventory, playbookFolder(given)),
    extraVars: withVars(extra, restoredVars(request, extra, origin, usage), playbook),
    ...(request.resume !== undefined && (await finishedBy(request.resume, given, request.journal))),
  };
  return { asked, request, playbook, options };
}

function optionsOf(request: RunRequest): Partial<RunOptions> {
  const { limit, roles, tags, skipTags, startAtTask, drift, scripts, forks, wait, follow } = request;
  const { user, acceptNew, becomeMethod, undo } = request;
  const options = {
    ...{ limit, roles, tags, skipTags, startAtTask, drift, scripts, forks, wait, follow },
    ...{ user, acceptNew, becomeMethod, undo },
    playbookName: request.playbook,
    check: drift || request.check,
    write: drift ? false : request.write,
    // The page shows diffs in any case.
    diff: request.diff || request.report !== undefined,
    become: request.become ? (request.becomeUser ?? true) : undefined,
    privateKeyFile: request.privateKey,
    cacheDir: defaultCacheDir(),
  } satisfies { [K in keyof RunOptions]?: RunOptions[K] | undefined };
  return Object.fromEntries(Object.entries(options).filter(([, value]) => value !== undefined));
}
