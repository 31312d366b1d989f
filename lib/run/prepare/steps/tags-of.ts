import type { Inventory } from '../../../inventory/inventory.ts';
import { noExtraVars } from '../../../inventory/vars/extra-vars.ts';
import type { Playbook } from '../../../model/play.ts';
import { type PlannedPlay, type PlannedRun, plan } from '../plan.ts';
import { layOutOffline } from './offline-layout.ts';
import { stagesOf } from './stage.ts';
import { declaredTags } from './unknown-tags.ts';

/**
 * The tags of a playbook that are known without contacting a host. Those of tasks need an inventory in which the variables of the
 * roles are valid.
 */
export function tagsOf(playbook: Playbook, inventory: Inventory): Promise<readonly string[]> {
  return plannedTags({ playbook, plays: planOf(playbook, inventory), options: { inventory } });
}

/**
 * The same for a prepared run.
 * @param onIncomplete is called for each step that may have other tasks in a run
 */
export async function plannedTags(
  { playbook, plays, options }: PlannedRun,
  onIncomplete?: () => void,
): Promise<readonly string[]> {
  const tags = declaredTags(playbook);
  for (const stage of plays.flatMap((play) => stagesOf(play, { options, tags }))) {
    const layout = await layOutOffline(stage, stage.selected).catch(() => undefined);
    if (!layout?.isComplete) onIncomplete?.();
  }
  return tags.known;
}

function planOf(playbook: Playbook, inventory: Inventory): readonly PlannedPlay[] {
  try {
    return plan(playbook, inventory, noExtraVars, { designOnly: true });
  } catch {
    // Suggestions must work while the inventory is incomplete.
    return [];
  }
}
