import type { Inventory } from '../../../inventory/inventory.ts';
import { parseExtraVars } from '../../../inventory/vars/extra-vars.ts';
import { hider, storedRequest } from '../../../job/hidden.ts';
import type { Job } from '../../../job/job.ts';
import { withVars } from '../../../job/options.ts';
import { checkedRequest } from '../../../job/perform.ts';
import { openPlaybook } from '../../../load/load-playbook.ts';
import type { RunRequest } from '../../../model/results/run-request.ts';
import { type Opening, openJob } from '../../../request/job.ts';
import { settle } from '../../../request/sources.ts';
import { causeOf, errorsIn, PlayError } from '../../../util/errors.ts';
import type { TemporalOptions } from '../options.ts';
import { serverOf } from '../sdk.ts';

/** Stands for an inventory that only the workers read. */
export const UNREAD: Inventory = { sources: [], hosts: new Map(), groups: new Map() };

/**
 * Loads and checks a request for workers. Without a vault password that it needs, the checks are left to a worker.
 * @throws PlayError `input`
 */
export async function openForWorkers(
  asked: RunRequest,
  opening: Opening,
  fleet: TemporalOptions,
): Promise<Job> {
  try {
    const job = await openJob(asked, opening);
    return { ...job, checked: await checkedRequest(job, job.options), temporal: locationOf(fleet) };
  } catch (thrown) {
    const lacksPassword = (error: PlayError) => causeOf(error)?.name === 'no-vault-password';
    if (!(thrown instanceof PlayError && errorsIn(thrown).every(lacksPassword)) || asked.resume) throw thrown;
  }
  const { request } = await settle(asked);
  const playbook = opening.playbook ?? (await openPlaybook(asked.playbook)).playbook;
  const texts = (request.extraVars ?? []).filter((text) => !text.trim().startsWith('@'));
  const extraVars = withVars(await parseExtraVars(texts), request.vars ?? {}, playbook);
  const check = Boolean(request.check || request.drift);
  const options = { inventory: UNREAD, extraVars, check, diff: request.diff || request.report !== undefined };
  const checked = storedRequest(request, hider(playbook, extraVars));
  return { asked, request, playbook, options, checked, temporal: locationOf(fleet) };
}

/** The server and the default queue of a run, for its journal. */
export function locationOf(options: TemporalOptions): TemporalOptions {
  const { address, namespace } = serverOf(options);
  return { address, namespace, queue: options.queue };
}
