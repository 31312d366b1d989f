import type { Inventory } from '../../inventory/inventory.ts';
import { noExtraVars } from '../../inventory/vars/extra-vars.ts';
import type { Playbook } from '../../model/play.ts';
import { plan } from '../../run/prepare/plan.ts';
import { plannedStepsOf } from '../../run/prepare/steps/planned-step.ts';
import { previewOf } from '../../run/prepare/steps/preview.ts';
import { TagBook } from '../../run/prepare/steps/tag-book.ts';
import { declaredTags } from '../../run/prepare/steps/unknown-tags.ts';
import { orUndefined } from '../../util/or-undefined.ts';

/**
 * The tags of a playbook that are known without contacting a host. Those of tasks need an inventory in which the variables of the
 * roles are valid.
 */
export async function tagsOf(playbook: Playbook, inventory: Inventory): Promise<readonly string[]> {
  const tags = new TagBook();
  tags.add(declaredTags(playbook));
  // Suggestions must work while the inventory is incomplete.
  for (const play of orUndefined(() => plan(playbook, inventory, noExtraVars, { designOnly: true })) ?? [])
    for (const plannedStep of plannedStepsOf(play, { options: { inventory }, tags }))
      await previewOf(plannedStep, play.hosts, 'names').catch(() => {});
  return tags.known;
}
