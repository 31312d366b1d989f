import type { Inventory } from '../../inventory/inventory.ts';
import type { LoadedPlaybook } from '../../load/load-playbook.ts';
import type { Play } from '../../model/play.ts';
import { makePlaybook } from '../../run/prepare/make.ts';

/** For playbooks that are read without an inventory. */
export const EMPTY: Inventory = { sources: [], hosts: new Map(), groups: new Map() };

/** The plays of a playbook; undefined if they depend on parameters or hosts that are not known yet. */
export async function playsOf(
  { playbook }: Pick<LoadedPlaybook, 'playbook'>,
  inventory = EMPTY,
): Promise<readonly Play[] | undefined> {
  if ('plays' in playbook) return playbook.plays;
  try {
    return (await makePlaybook(playbook, { inventory, write: false })).playbook.plays;
  } catch {
    return undefined;
  }
}
