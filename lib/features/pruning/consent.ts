// Decides whether the removals of a block need the user's consent.

import type { Task } from '../../model/task.ts';
import { failedError } from '../../util/errors.ts';
import type { PruneContext, PrunedBlock } from './block.ts';
import { prunedBlockOf } from './block.ts';
import { accountsIn } from './departures.ts';
import { labelsOf, type Recorded } from './record.ts';

/** Warns, or throws PlayError `failed`. @param end the block's last task */
export function checkConsent(
  end: Task,
  removed: readonly Recorded[],
  { host, consent, warn }: PruneContext,
): void {
  const { name, maxRemoved } = prunedBlockOf(end) as PrunedBlock;
  const [resources, accounts, limit] = [resourcesOf(removed), accountsIn(removed), maxRemoved ?? 1];
  const counted = resources.filter(([, { want }]) => !accounts.includes(want['user']));
  const [most = []] = [...Map.groupBy(counted, kindOf).values()].sort((a, b) => b.length - a.length);
  const foreign = resources.filter(([, record]) => record.host !== host);
  const report = (what: string, otherwise: string, effect: ReturnType<typeof consent>) => {
    const next = `check the list; if that is intended, add --confirm-removal ${name}, apply a plan that shows it, or ${otherwise}`;
    if (effect === 'error') throw failedError(`pruned "${name}" would remove ${what}`, { next });
    if (effect === 'warning') warn(`pruned "${name}" removes ${what}; ${next}`, 'unconfirmed-removal');
  };
  const others = resources.filter((each) => !most.includes(each));
  const also = others.length > 0 ? `; and also ${labelsOf(others)}` : '';
  const shared = removed.filter(([, { listedBy }]) => listedBy);
  if (shared[0])
    report(
      `what ${shared[0][1].listedBy} has listed under that name on the same server: ${labelsOf(shared)}`,
      'give this block another name',
      consent(end, false),
    );
  if (most.length > limit)
    report(
      `more than maxRemoved: ${limit} allows: ${labelsOf(most)}${also}`,
      `give the block maxRemoved: ${most.length}`,
      consent(end, maxRemoved === undefined),
    );
  if (foreign[0])
    report(
      `the resources of the inventory host ${foreign[0][1].host} on this machine: ${labelsOf(foreign)}`,
      "give the play or role allow: ['unconfirmed-removal']",
      consent(end, true),
    );
}

/** One record for each resource that counts. A unit has a record for each property, a user for each group, and an account for each address of its server. */
function resourcesOf(all: readonly Recorded[]): readonly Recorded[] {
  const idOf = ([file, { type, want }]: Recorded) =>
    type === 'service' || type === 'member'
      ? `${type} ${want['name']} ${want['user']}`
      : want['lock'] && want['localId']
        ? `${want['customKind']} ${want['localId']}`
        : file;
  return [...new Map(all.filter(([, { label }]) => label).map((each) => [idOf(each), each])).values()];
}

function kindOf([, { type, want }]: Recorded): string {
  if (want['customKind']) return `custom ${want['customKind']}`;
  return want['kind'] === 'directory' || want['kind'] === 'link' ? want['kind'] : type;
}
