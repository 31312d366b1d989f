import { playSteps, type RoleUse, type StrictCode } from '../../lib/index.ts';

/**
 * The cluster's roles and gates judge missing answers themselves: a broker may be down or outside `--limit`. They also accept
 * missing groups, as in a cluster without proxies, and validate the groups that they need.
 */
export const PARTIAL_CLUSTER: readonly StrictCode[] = ['incomplete-query', 'unknown-group'];

/** The options that all roles and operations of the cluster have. */
export const CLUSTER_ROLE = { selfContained: true, allow: PARTIAL_CLUSTER } as const;

/** `playSteps` with the options of the cluster's roles. */
export function selfContainedSteps(name: string, steps: Parameters<typeof playSteps>[1]): RoleUse {
  return playSteps(name, steps, CLUSTER_ROLE);
}
