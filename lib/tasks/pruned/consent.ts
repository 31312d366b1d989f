// Decides whether the removals of a block need the user's consent.

import { type PruneContext, type PrunedBlock, prunedBlockOf } from '../../model/flow/pruning.ts';
import { strictFailure } from '../../model/results/strict.ts';
import { withDeclaration } from '../../model/results/warning-codes.ts';
import type { Task } from '../../model/task.ts';
import { failedError } from '../../util/errors.ts';
import { groupBy } from '../../util/group-by.ts';
import { labelsOf, type Recorded } from './departures.ts';

const CODE = 'unconfirmed-removal';

export interface Proposal {
  readonly removed: readonly Recorded[];
  /** The resources of earlier runs that a task still manages. */
  readonly kept: readonly Recorded[];
  /** Whether the block lists any resource. */
  readonly hasItems: boolean;
}

/** Warns, or throws PlayError `failed`. @param end the block's last task */
export function checkConsent(end: Task, proposal: Proposal, { host, onAccident, warn }: PruneContext): void {
  const { name, maxRemoved } = prunedBlockOf(end) as PrunedBlock;
  const [removed, kept] = [resourcesOf(proposal.removed), resourcesOf(proposal.kept)];
  const accounts = removed.flatMap(([, { type, want }]) => (type === 'user' ? [want['name']] : []));
  const counted = removed.filter(([, { type, want }]) => type !== 'key' || !accounts.includes(want['user']));
  const kinds = [...groupBy(counted, kindOf)].sort(([, a], [, b]) => b.length - a.length);
  const report = (what: string, effect: ReturnType<typeof onAccident>) => {
    if (effect === 'error') throw strictFailure(`pruned "${name}" would remove ${what}`, CODE);
    if (effect === 'warning') warn(withDeclaration(`pruned "${name}" removes ${what}`, CODE), CODE);
  };

  const [, most = []] = kinds[0] ?? [];
  if (maxRemoved !== undefined && most.length > maxRemoved) {
    const what = `more than maxRemoved: ${maxRemoved} allows: ${labelsOf(most)}`;
    const next = `check the list; if that is intended, add --confirm-removal ${name}, or apply a plan that shows it`;
    const effect = onAccident(end, true);
    if (effect === 'error') throw failedError(`pruned "${name}" would remove ${what}`, { next });
    if (effect === 'warning') warn(`pruned "${name}" removes ${what}; ${next}`, CODE);
  }
  const foreign = removed.filter(([, record]) => record.host !== host);
  const [, lost] = kinds.find(([kind, all]) => all.length > 1 && !kept.map(kindOf).includes(kind)) ?? [];
  if (foreign[0]) {
    const what = `the resources of the inventory host ${foreign[0][1].host} on this machine`;
    report(`${what}: ${labelsOf(foreign)}`, onAccident(end));
  } else if (maxRemoved !== undefined) return;
  else if (kept.length === 0 && removed.length > (proposal.hasItems ? 1 : 0))
    report(`all of its resources: ${labelsOf(removed)}`, onAccident(end));
  else if (lost && onAccident(end) !== 'nothing')
    report(`all of its resources of one kind, and has no maxRemoved: ${labelsOf(lost)}`, 'warning');
}

/** One record for each resource that the user has listed. A unit has a record for each property. */
function resourcesOf(all: readonly Recorded[]): readonly Recorded[] {
  const idOf = ([file, { type, want }]: Recorded) =>
    type === 'service' ? `${want['name']} ${want['user']}` : file;
  return [...new Map(all.filter(([, { label }]) => label).map((each) => [idOf(each), each])).values()];
}

function kindOf([, { type, want }]: Recorded): string {
  if (want['customKind']) return `custom ${want['customKind']}`;
  return want['kind'] === 'directory' || want['kind'] === 'link' ? want['kind'] : type;
}
