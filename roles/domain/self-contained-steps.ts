import { type AllowedCode, playSteps, type RoleUse } from '../../lib/index.ts';
import { REMOVED_VARIABLES } from './removed-variables.ts';

/**
 * The cluster's roles and gates evaluate missing answers and failed scripts themselves: a broker may be down or outside `--limit`. They also accept
 * missing groups, as in a cluster without proxies, and validate the groups that they need.
 */
export const PARTIAL_CLUSTER: readonly AllowedCode[] = ['incomplete-query', 'unknown-group', 'failed-fact'];

/** The roles order their hosts, finish or roll back a change, and continue an earlier run by the state of the cluster. */
const OWN_RECOVERY: readonly AllowedCode[] = [
  'failed-turn',
  'change-after-failure',
  'failed-host-later',
  'reverted-play',
];

/** The options that all roles and operations of the cluster have. Their files with secrets all have a mode. */
export const CLUSTER_ROLE = {
  selfContained: true,
  removedVars: REMOVED_VARIABLES,
  allow: [...PARTIAL_CLUSTER, ...OWN_RECOVERY, 'guessed-mode'],
} as const;

/** `playSteps` with the options of the cluster's roles. */
export function selfContainedSteps(name: string, steps: Parameters<typeof playSteps>[1]): RoleUse {
  return playSteps(name, steps, CLUSTER_ROLE);
}
