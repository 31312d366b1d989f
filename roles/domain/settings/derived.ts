import type { HostView } from '../../../lib/index.ts';
import { type Cluster, clusterAround, type Groups } from './cluster.ts';

/** Returns a variable's default on a host, or undefined for the default of the schema. */
export type Derivation = (host: HostView, cluster: Cluster) => unknown;

/**
 * The function `defaults` of a role, for the variables whose default follows from the rest of the inventory.
 * The values are getters, because a derivation reads variables of other hosts that most reads do not need.
 */
export function derivedDefaults(derivations: Readonly<Record<string, Derivation>>) {
  const defaults = (
    host: HostView,
    groups: Groups = { group: () => [] },
  ): Readonly<Record<string, unknown>> => {
    const values = {};
    for (const [name, derive] of Object.entries(derivations))
      Object.defineProperty(values, name, {
        get: () => derive(host, clusterAround(host, groups)),
        enumerable: true,
      });
    return values;
  };
  return Object.assign(defaults, { readsGroups: true });
}
