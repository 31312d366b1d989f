// The variables by which Ansible describes a play and its run.
import type { InventoryHost, Vars } from '../../../inventory/inventory.ts';
import type { RunOptions } from '../../options.ts';
import type { PlannedPlay } from '../plan.ts';

/** Computed once for a play: for each host, the time would grow with the square of the hosts. */
const hostNames = new WeakMap<PlannedPlay, readonly string[]>();
const readers = new WeakSet<PlannedPlay>();

/** @param failed returns the hosts that have failed or are unreachable */
export function runVars(
  planned: PlannedPlay,
  host: InventoryHost,
  { check = false }: RunOptions,
  failed?: () => readonly string[],
): Vars {
  const all = hostNames.getOrInsertComputed(planned, () => planned.hosts.map(({ name }) => name));
  const active = (names: readonly string[]) => {
    readers.add(planned);
    const removed = new Set(failed?.());
    return removed.size === 0 ? names : names.filter((name) => !removed.has(name));
  };
  const batch = () =>
    active(planned.batches.find((hosts) => hosts.includes(host))?.map(({ name }) => name) ?? all);
  return {
    ansible_play_name: planned.name,
    ansible_check_mode: check,
    ansible_play_hosts_all: all,
    get ansible_play_hosts() {
      return active(all);
    },
    get ansible_play_batch() {
      return batch();
    },
    get play_hosts() {
      return batch();
    },
  };
}

/** Whether a template of the play has read a list from which failed hosts are removed. */
export function hasReadActiveHosts(planned: PlannedPlay): boolean {
  return readers.has(planned);
}
