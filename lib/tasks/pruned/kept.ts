// Names the resources that have left a block, but stay because it has not created them.

import type { PruneContext } from '../../model/flow/pruning.ts';
import { isAccess, type Recorded } from '../../model/pruned/record.ts';
import type { Task } from '../../model/task.ts';
import { orUndefined } from '../../util/or-undefined.ts';
import { removalTask } from './removal.ts';

/**
 * Later runs name them again as long as they give access.
 * @returns those whose records are no longer needed
 */
export async function reportUnowned(
  block: string,
  unowned: readonly Recorded[],
  tasks: readonly Task[],
  { query, keeps, warn }: PruneContext,
): Promise<readonly Recorded[]> {
  const obsolete: Recorded[] = [];
  for (const [file, record] of unowned) {
    const { type, label } = record;
    const text = `pruned "${block}" keeps ${label}, which it has not created`;
    if (isAccess(record) || type === 'firewall') {
      const { probe, assess } = removalTask(record, { name: block, force: false }, [], true, tasks);
      const reply = await query({ ...probe, name: label, parse: (whole) => whole });
      // The removal of the SSH port's rule would be rejected.
      const { changes, warnings = [] } = orUndefined(() => assess(reply, [])) ?? {};
      if (type === 'firewall') for (const each of warnings) warn(each);
      if (label && changes?.length !== 0) {
        const next =
          'to remove it, give the block adopt: true; to keep it, move its task outside the block for one run';
        keeps({ block, what: text, next, isAccess: isAccess(record) });
        continue;
      }
    } else if (label) warn(`${text}: remove it with a task of its own`);
    obsolete.push([file, record]);
  }
  return obsolete;
}
