import { freshLab } from './cluster.ts';
import { INVENTORY, site, useInventory } from './lab.ts';
import { succeeded } from './outcomes.ts';
import { fromSnapshot } from './snapshot.ts';

/** Starts a lab with the cluster of inventory.yml, which has a ram node and compiled proxies. */
export function compiledClusterLab(): Promise<void> {
  useInventory(INVENTORY);
  return fromSnapshot({
    name: 'compiled',
    async build() {
      await freshLab();
      succeeded(await site());
    },
  });
}
