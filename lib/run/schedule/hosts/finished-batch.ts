import type { InventoryHost } from '../../../inventory/inventory.ts';
import type { PlannedPlay } from '../../prepare/plan.ts';
import type { Running } from '../running.ts';

/** A play with no more hosts keeps its connections, which saves further logins. */
const MAX_KEPT = 10;

/** Closes the connections of a batch that has ended, so that a large play needs only the open files of one batch. */
export async function disconnectBatch(
  batch: readonly InventoryHost[],
  { hosts }: PlannedPlay,
  { pool, branch }: Running,
): Promise<void> {
  // Another branch of `parallel` may be using the hosts.
  if (hosts.length <= MAX_KEPT || branch !== '') return;
  await Promise.all(
    batch.filter(({ name }) => !pool.lastLogins.has(name)).map((host) => pool.disconnect(host)),
  );
}
