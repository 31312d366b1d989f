// What the parts of a run and the activity for its claims must agree on.

import { hash } from 'node:crypto';
import { hostname } from 'node:os';
import { type Author, makeAuthor } from '../../../host/lease/apply-record.ts';
import type { ClaimAnswer } from '../../../host/lease/claim.ts';
import type { InventoryHost } from '../../../inventory/inventory.ts';
import { runName } from '../../../run/open-running.ts';
import type { PreparedRun } from '../../../run/prepare/check-input.ts';
import { isPosixOnly } from '../../../run/prepare/posix-controller.ts';
import { isLocal, projectOn } from '../../../run/schedule/hosts/local.ts';
import { STAMP_SIZE } from '../claims.ts';
import type { Attempt } from './attempt.ts';
import type { Loaded } from './project.ts';
import { runOnHosts } from './take-over.ts';

/** What claims need to know of a run. */
export type ClaimingRun = Pick<Loaded, 'prepared'> & {
  readonly ticket: Pick<Loaded['ticket'], 'id' | 'key'>;
};

/** The activities `runPlaybook` of one workflow are one run for the hosts, but end at different times. */
export function claimId({ ticket }: ClaimingRun, { info }: Attempt): string {
  return runOnHosts(ticket.id ?? `${info.run} ${info.activityId}`);
}

/** It names no process: other runs ignore the claims of a process that has ended. */
export function claimAuthor({ prepared, ticket }: ClaimingRun, { info }: Attempt): Author {
  return {
    ...makeAuthor(runName(prepared), prepared.playbook.lock?.name),
    run: runOnHosts(ticket.id ?? info.run),
    process: `Temporal run ${info.workflow ?? ''}`,
  };
}

/** `localhost` is another machine for each worker, so only its parts hold it. */
export function isClaimable(host: InventoryHost, { options }: PreparedRun): boolean {
  return projectOn(host) === undefined && !isPosixOnly(host, options) && !options.refuse?.(host.name);
}

/** The stamps of other runs, as the workflow keeps them. */
export function stampsText(host: InventoryHost, stamps: readonly string[], run: string): string {
  const others = stamps.filter((stamp) => !stamp.startsWith(`${run}.`));
  return (isLocal(host) ? `${short(hostname())}:` : '') + others.map(short).join('');
}

/** The same for a claim. After a dot follow the copies whose stamps a reboot has removed, which a probe does not see. */
export function claimedStamps(
  host: InventoryHost,
  answer: Extract<ClaimAnswer, { pid: number }>,
  run: string,
): string {
  // A lease that was still running would have refused the claim.
  const stamps = answer.stamps.map((stamp) => stamp.replace('+', ''));
  const copies = answer.since.split(',').filter((name, at) => at > 0 && !stamps.includes(name));
  return `${stampsText(host, stamps, run)}.${copies.map(short).join('')}`;
}

function short(text: string): string {
  return hash('sha256', text, 'base64url').slice(0, STAMP_SIZE);
}
