import { earlierRuns, withEarlierRuns } from '../features/resume/earlier-runs.ts';
import { inPlaybook } from '../inventory/vars/templates.ts';
import { checkRequest, type RequestContext } from '../job/check-request.ts';
import type { Job } from '../job/job.ts';
import { openRun, type Settled, type Sources } from '../job/open.ts';
import { findPlaybook, isAnsiblePlaybook, playbookFolder } from '../load/find-playbook.ts';
import { openPlaybook } from '../load/load-playbook.ts';
import type { ParametricPlaybook, Playbook } from '../model/play.ts';
import type { RunRequest } from '../model/results/run-request.ts';
import { inputError } from '../util/errors.ts';
import { readAll } from '../util/mistakes.ts';
import { quote } from '../util/sh.ts';
import { finishedBy } from './resume.ts';
import { projectDefaults, readSources, restoredVars } from './sources.ts';

/** How to open a request. */
export interface Opening
  extends Pick<RequestContext, 'playbook' | 'inventory' | 'vault' | 'connect' | 'connections'> {
  /** Whether the caller uses the inventory of a YAML playbook. Otherwise only Ansible reads it. */
  readonly needsInventory?: boolean;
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
  const { usage = `ts-play ${quote(given)}`, origin = 'the request' } = opening;
  const isYaml = opening.playbook === undefined && isAnsiblePlaybook(given);
  return openRun(asked, await projectDefaults(asked, opening.vault), async (settled) => {
    opening.onSettled?.(settled);
    const { request } = settled;
    const open = isYaml ? (await import('./yaml-playbook.ts')).openYamlPlaybook : openTypedPlaybook;
    const [playbook, { inventory, extra }] = await open(settled, usage, opening);
    const vars = restoredVars(request, extra, origin, usage);
    const resumed =
      request.resume === undefined ? {} : await finishedBy(request.resume, given, request.journal);
    const readFailed = async (plays: readonly string[]) =>
      (await import('../journal/failed-hosts.ts')).failedHosts(request, plays);
    const { results = new Map() } = earlierRuns(resumed);
    const options = withEarlierRuns(resumed, { readFailed, results });
    return { playbook, inventory: inPlaybook(inventory, playbookFolder(given)), extra, vars, options };
  });
}

function openTypedPlaybook(
  settled: Settled,
  usage: string,
  opening: Opening,
): Promise<readonly [Playbook | ParametricPlaybook, Sources]> {
  const { playbook, become, becomeUser, ansibleArgs } = settled.request;
  if (opening.playbook === undefined) findPlaybook(playbook);
  // The request of a rollback repeats the options of the YAML playbook's run.
  if (!isAnsiblePlaybook(playbook)) {
    if (ansibleArgs)
      throw inputError('ansibleArgs needs a YAML playbook', { next: 'remove it from the request' });
    if (becomeUser !== undefined && !become)
      throw inputError('--become-user has no effect without -b', {
        next: `${usage} -b --become-user ${becomeUser} …`,
      });
  }
  return readAll([
    opening.playbook ?? openPlaybook(playbook).then((loaded) => loaded.playbook),
    readSources(settled, usage, opening.inventory),
  ]);
}
