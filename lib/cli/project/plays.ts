import type { Inventory } from '../../inventory/inventory.ts';
import { findPlaybook } from '../../load/find-playbook.ts';
import { type LoadedPlaybook, loadPlaybook } from '../../load/load-playbook.ts';
import { loader } from '../../load/loader.ts';
import type { Play } from '../../model/play.ts';
import { defaultCacheDir } from '../../run/options.ts';
import { makePlaybook } from '../../run/prepare/make.ts';

/** For playbooks that are read without an inventory. */
export const EMPTY: Inventory = { sources: [], hosts: new Map(), groups: new Map() };

/** Loads a playbook that the command line names, without a type check. @throws PlayError `input` */
export function loadGiven(given: string): Promise<LoadedPlaybook> {
  return loadPlaybook(findPlaybook(given), defaultCacheDir(), loader());
}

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
