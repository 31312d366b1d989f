// An inventory script may list other hosts each time it runs. All workers use the hosts and groups that the run started with.

import type { Inventory } from '../../../inventory/inventory.ts';
import type { PreparedRun } from '../../../run/prepare/check-input.ts';
import { VERSION } from '../protocol.ts';
import { inRanges, type Ranges, toRanges } from '../ranges.ts';
import { pack, unpack } from '../sealed.ts';

interface HostList {
  readonly version: number;
  readonly names: readonly string[];
  readonly groups: readonly (readonly [name: string, hosts: Ranges])[];
  /** For each play of the playbook. */
  readonly plays: readonly Ranges[];
}

/** @param inventory as it was loaded, before the playbook could edit it */
export function packHostList(inventory: Inventory, { playbook, plays }: PreparedRun): string {
  const ofPlays = playbook.plays.map(
    (play) => plays.find((planned) => planned.play === play)?.hosts.map(({ name }) => name) ?? [],
  );
  const names = [...new Set([...inventory.hosts.keys(), ...ofPlays.flat()])];
  const positions = new Map(names.map((name, at) => [name, at]));
  const ranges = (hosts: readonly string[]) => toRanges(hosts.flatMap((name) => positions.get(name) ?? []));
  const groups = [...inventory.groups].map(([name, hosts]) => [name, ranges(hosts)] as const);
  return pack({ version: VERSION, names, groups, plays: ofPlays.map(ranges) } satisfies HostList);
}

/** Removes new hosts, and restores the groups. The maps are edited in place, because templates and vault passwords refer to them. */
export function withHostList(inventory: Inventory, packed: string): Inventory {
  const { names, groups, plays } = unpack<HostList>(packed);
  const hosts = names.flatMap((name) => inventory.hosts.get(name) ?? []);
  refill(
    inventory.hosts,
    hosts.map((host) => [host.name, host]),
  );
  refill(
    inventory.groups,
    groups.map(([name, ranges]) => [name, inRanges(ranges, names)]),
  );
  return { ...inventory, fixedPlayHosts: plays.map((ranges) => inRanges(ranges, names)) };
}

function refill<T>(target: ReadonlyMap<string, T>, entries: readonly (readonly [string, T])[]): void {
  const map = target as Map<string, T>;
  map.clear();
  for (const [key, value] of entries) map.set(key, value);
}
