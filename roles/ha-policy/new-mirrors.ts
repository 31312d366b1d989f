// Mirrored queues can lose confirmed messages, so a cluster gets its first mirroring policy only if the inventory asks for it.
import type { Gate, GateContext, RoleHost } from '../../lib/index.ts';
import { failedError } from '../domain/errors.ts';
import { entriesIn } from '../domain/ownership/in-cluster.ts';
import { entryOf, ownerOf } from '../domain/ownership/recording.ts';
import { withLines } from '../domain/platforms/lines.ts';
import type { ClusterBody } from '../domain/rabbitmq/membership/cluster-step.ts';
import { askBroker, isAlone, type Live, type Snapshot } from '../domain/rabbitmq/node/snapshot.ts';
import { keepsAll } from '../domain/rabbitmq/policies/intent.ts';
import { selectedVersion } from '../domain/rabbitmq/policies/promise.ts';
import { can, NEWEST_TESTED } from '../domain/rabbitmq/versions/capabilities.ts';
import { haproxySettings } from '../domain/settings/haproxy.ts';
import { policySettings, type Vars } from '../domain/settings/rabbitmq/policy.ts';
import { varsOf } from '../domain/vars-of.ts';
import { plainVersion } from '../domain/versions.ts';

type Nodes = ReadonlyMap<string, Snapshot>;

const LINE = 'ha_policy_replication: mirrored';

const danger = (version: string) =>
  `RabbitMQ ${plainVersion(version)} would get mirrored queues, which can lose confirmed messages in a network partition`;

const ONLY_QUORUM =
  'If all clients declare their queues with x-queue-type: quorum, set ha_policy_replication: quorum';

/** Whether the inventory leaves the choice open, and no broker shows that it was made earlier. */
function isUndecided(host: RoleHost<Vars>, nodes: Nodes): boolean {
  if (host.vars.ha_policy_replication !== 'auto') return false;
  const all = [...nodes.values()];
  const answers = all.flatMap(({ live }) => (live?.policies ? [live] : []));
  const wasUsed = (node: Snapshot) =>
    node.disk.present &&
    !node.disk.neverBooted &&
    (all.length === 1 || !isAlone(node) || node.disk.stored > 0);
  // Members share their policies. The data of any other stopped broker may have a mirroring policy.
  const isUnread = (node: Snapshot) =>
    wasUsed(node) && !answers.some(({ members }) => members?.includes(node.node));
  return !all.some(isUnread) && !answers.some((live) => hasDecided(host, live));
}

/** Whether a cluster mirrors queues, was migrated from mirrors, or has lost the policy that an earlier run has set. */
function hasDecided(host: RoleHost<Vars>, live: Live): boolean {
  const { ha_policy_vhost: vhost, ha_policy_name: name } = host.vars;
  const policies = live.policies ?? [];
  const isDeleted =
    !policies.some((each) => each.vhost === vhost && each.name === name) &&
    entriesIn(live, ownerOf(host))?.includes(entryOf({ what: 'policy', vhost, name }));
  return (
    [...policies, ...(live.operatorPolicies ?? [])].some(({ definition }) => 'ha-mode' in definition) ||
    Boolean(live.migrated?.includes(vhost) || isDeleted)
  );
}

/** Stops the first run on RabbitMQ 3, unless the inventory says how queues are replicated. */
export const wantedMirrors: Gate = {
  name: 'a new cluster gets mirrored queues only on request',
  at: ['preflight'],
  async check(context) {
    const { next, playHosts, query } = context;
    const hosts = next.map((host) => ({ ...host, vars: varsOf<Vars>(host, policySettings) }));
    if (keepsAll(hosts)) return [];
    const nodes = await query(playHosts, askBroker);
    const host = hosts.find((each) => isUndecided(each, nodes));
    if (host === undefined) return [];
    const version = (await versionsOf(context, nodes)).find((each) => can(each, 'mirrors'));
    if (version === undefined) return [];
    const isEmpty = nodes.values().every(({ disk }) => !disk.present);
    const upstream = `For RabbitMQ 4 with quorum queues, ${isEmpty ? '' : 'start with hosts that have no broker, and '}set rabbit_source: { upstream: true, series: '${NEWEST_TESTED}' }`;
    return withLines(
      { ...context, next: playHosts },
      {
        group: host.setting(haproxySettings, 'haproxy_backend_group'),
        reasons: [`${danger(version)}. ${upstream}. ${ONLY_QUORUM}. Otherwise accept mirrored queues`],
        lines: [[LINE, playHosts]],
        blocked: [],
      },
    );
  },
};

/** The versions that the brokers have or would get, as far as they are known. */
async function versionsOf(context: GateContext, nodes: Nodes): Promise<readonly string[]> {
  const running = [...nodes.values()].flatMap(({ live }) => live?.version ?? []);
  if (running.length > 0) return running;
  const { versionOf } = await import('../domain/rabbitmq/install/joining-versions.ts');
  const versions = context.next.map(async (host) => {
    const node = nodes.get(host.name);
    return (node && (await versionOf(context, host, node))) ?? selectedVersion(host);
  });
  return (await Promise.all(versions)).filter((version) => version !== undefined);
}

/** The same check for brokers whose version or policies were unknown until this run started them. */
export function unlessUnwanted(setPolicy: ClusterBody<Vars>): ClusterBody<Vars> {
  return (cluster, context) => {
    const { host, live } = cluster;
    const node = cluster.nodes.get(host.name);
    // In check mode, the acting broker may be one that has not joined the others yet.
    const nodes = context.check || !node ? cluster.nodes : new Map([[host.name, node]]);
    if (live?.version && can(live.version, 'mirrors') && isUndecided(host, nodes))
      throw failedError(danger(live.version), {
        next: `to accept them, add this line to the inventory: ${LINE}. ${ONLY_QUORUM}`,
      });
    return setPolicy(cluster, context);
  };
}
