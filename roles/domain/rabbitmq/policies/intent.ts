import type { HostView } from '../../../../lib/index.ts';
import { policySettings, type Vars } from '../../settings/rabbitmq/policy.ts';
import { varsOf } from '../../vars-of.ts';

/** More members would make every message slower, but the queues hardly safer. */
const MAX_MEMBERS = 7;

/** Whether the policies and default queue types of the cluster stay as they are. One host is enough to say so. */
export function keepsAll(hosts: readonly { readonly vars: Vars }[]): boolean {
  return hosts.some(({ vars }) => vars.ha_policy_mode === 'keep');
}

/** The priority of the replication policy. By default, any policy replaces it for quorum queues, which stay replicated. */
export function priorityOf(vars: Vars, isQuorum: boolean): number {
  return vars.ha_policy_priority ?? (isQuorum ? -1 : 0);
}

/** The priority of its copies is so much lower that they replace no policy of an application. Both defaults give -100. */
export function copyPriority(priority: number): number {
  return (priority === -1 ? 0 : priority) - 100;
}

/** The number of nodes in a majority. */
export function majority(nodes: number): number {
  return Math.floor(nodes / 2) + 1;
}

/** The number of nodes that a cluster can lose and still have a majority. */
function maxLosses(nodes: number): number {
  return Math.floor((nodes - 1) / 2);
}

/** The copies of a mirrored queue. One copy is enough, so surviving the loss of F nodes needs F+1 copies. */
export function mirrorCopies(vars: Vars, nodes: number): number | 'all' {
  if (vars.ha_policy_survive !== undefined) return vars.ha_policy_survive + 1;
  return vars.ha_policy_mode === 'all' ? 'all' : (vars.ha_policy_count ?? majority(nodes));
}

/**
 * The members of a quorum queue. A majority must remain, so surviving the loss of F nodes needs 2F+1 members. A number
 * of copies is converted to the losses that the copies would survive, as far as there are enough nodes.
 */
export function quorumMembers(vars: Vars, nodes: number): number {
  if (vars.ha_policy_survive !== undefined) return 2 * vars.ha_policy_survive + 1;
  const counted = vars.ha_policy_mode === 'exactly' ? vars.ha_policy_count : undefined;
  if (counted === undefined) return Math.min(2 * maxLosses(nodes) + 1, MAX_MEMBERS);
  return 2 * Math.min(counted - 1, maxLosses(nodes)) + 1;
}

/** The members that the inventory asks of a quorum queue on these brokers; undefined if it leaves the policies alone. */
export function wantedMembers(brokers: readonly HostView[]): number | undefined {
  const hosts = brokers.map((host) => ({ vars: varsOf<Vars>(host, policySettings) }));
  return hosts[0] && !keepsAll(hosts) ? quorumMembers(hosts[0].vars, hosts.length) : undefined;
}

/** How many losses fewer a quorum queue survives than the configured number of mirrors would. */
export function missingLosses(vars: Vars, nodes: number): number {
  if (vars.ha_policy_survive !== undefined || vars.ha_policy_mode !== 'exactly') return 0;
  return Math.max(0, (vars.ha_policy_count ?? 1) - 1 - maxLosses(nodes));
}
