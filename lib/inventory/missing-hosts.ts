// A worker's groups are fixed when a run starts, so they can name hosts that the worker's own inventory does not list.
import { failedError } from '../util/errors.ts';
import type { Inventory, InventoryHost } from './inventory.ts';

/** The hosts that the run started with, but that this worker's inventory does not list. Only their names are known. */
export function missingHosts({ groups, hosts }: Inventory): readonly string[] {
  const all = groups.get('all') ?? [];
  return all.length > hosts.size ? all.filter((name) => !hosts.has(name)) : [];
}

/** The names of all hosts, including missing hosts. */
export function hostNames(inventory: Inventory): readonly string[] {
  return [...inventory.hosts.keys(), ...missingHosts(inventory)];
}

/** Finds a host. Reading a variable of a missing host throws, because a default value would give a wrong result. */
export function findHost(name: string, inventory: Inventory): InventoryHost | undefined {
  const host = inventory.hosts.get(name);
  if (host || !missingHosts(inventory).includes(name)) return host;
  const reject = () => {
    throw failedError(`can't read the variables of ${name}`, {
      why: "it was in the inventory when the run started, but this worker's inventory does not list it",
      next: 'make sure that the inventory lists the same hosts on all workers, then run the playbook again',
    });
  };
  return {
    name,
    vars: new Proxy({}, { get: reject, has: reject, ownKeys: reject, getOwnPropertyDescriptor: reject }),
    groups: [...inventory.groups].flatMap(([group, hosts]) => (hosts.includes(name) ? group : [])),
    place: () => ({}),
    definitions: reject,
  };
}
