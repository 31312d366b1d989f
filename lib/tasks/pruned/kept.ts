// Names the resources that have left a block, but stay on the host.

import type { PruneContext } from '../../model/flow/pruning.ts';
import type { Task } from '../../model/task.ts';
import { orUndefined } from '../../util/or-undefined.ts';
import { labelsOf, type Recorded } from './departures.ts';
import { removalTask } from './removal.ts';
import { usesOf } from './uses.ts';

/** For a run that must not remove anything. @param tasks those of the block's step */
export function reportPartialRun(
  block: string,
  left: readonly Recorded[],
  tasks: readonly Task[],
  { keeps, warn }: PruneContext,
): void {
  const uses = left.length > 0 && usesOf(tasks);
  const kept = left.filter(([, { label, names }]) => label && uses && !names.some((name) => uses.has(name)));
  if (kept.length === 0) return;
  const text = `pruned "${block}" keeps ${labelsOf(kept)} until a run without --role and tags in which all its tasks succeed`;
  // A task of another step may still need a directory.
  if (kept.every(([, { want }]) => want['kind'] === 'directory')) warn(text);
  else keeps(block, text);
}

/**
 * For resources that the block has not created. Later runs name them again as long as they give access.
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
    const { type, want, label } = record;
    const text = `pruned "${block}" keeps ${label}${type === 'user' ? ' with its groups' : ''}, which it has not created`;
    if (['user', 'key', 'firewall'].includes(type) || String(want['path']).startsWith('/etc/sudoers')) {
      const { probe, assess } = removalTask(record, { name: block }, [], true, tasks);
      const reply = await query({ ...probe, name: label, parse: (whole) => whole });
      // The removal of the SSH port's rule would be rejected.
      const { changes, warnings = [] } = orUndefined(() => assess(reply, [])) ?? {};
      if (type === 'firewall') for (const each of warnings) warn(each);
      if (label && changes?.length !== 0) {
        keeps(block, `${text}: set adopt: true to remove it, or move its task outside the block to keep it`);
        continue;
      }
    } else if (label) warn(`${text}: remove it with a task of its own`);
    obsolete.push([file, record]);
  }
  return obsolete;
}
