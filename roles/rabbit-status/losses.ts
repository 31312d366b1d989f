import { few } from '../domain/few.ts';
import { isOfParking } from '../domain/rabbitmq/dead-letters/names.ts';
import { type Health, type QueueHealth, queueTitle } from '../domain/rabbitmq/health/health.ts';
import { type Group, groupTitle } from '../domain/rabbitmq/queues/raft.ts';
import { can } from '../domain/rabbitmq/versions/capabilities.ts';
import type { Problem } from './causes.ts';
import { MQTT_ADVICE, mqttNotes } from './mqtt.ts';
import { type Quorum, quorumOf } from './quorum.ts';
import type { Risk, Seen } from './seen.ts';

const REDUNDANCY: Readonly<Record<Risk, string>> = {
  cluster: 'add brokers with ts-play scale-out.ts until there are at least three, two of them disc nodes',
  queues: 'replicate the named queues: use quorum queues with three members',
  address: 'add a second proxy to the inventory as a standby',
};

const MIRRORS =
  '; or give the matching policy with the highest priority ha-mode, or mirror: true in rabbit_entities_policies';

/** What clients would lose with a host. */
export interface Loss {
  readonly host: string;
  /** Empty if they could continue. */
  readonly costs: readonly Cost[];
}

interface Cost {
  readonly risk: Risk;
  readonly what: string;
}

/** What the loss of each host would cost, in addition to what is down already. */
export function lossesOf(seen: Seen): readonly Loss[] {
  const hasCluster = seen.health.values().some(({ running, members }) => running && members.length > 1);
  return [...new Set([...seen.brokers, ...seen.proxies])].map((host) => {
    const view = seen.health.get(host);
    const handling = seen.checklists.get(host)?.partitionHandling;
    const isStandalone = hasCluster && view?.members.length === 1;
    const quorum = view?.running && quorumOf(view, seen.health.values());
    const broker = quorum
      ? [
          ...(isStandalone ? [] : clusterCost(view.node, quorum, handling === 'pause_minority')),
          ...queueCost(view, quorum),
          ...coordinatorCost(view.node, quorum),
        ]
      : [];
    return { host, costs: [...broker, ...addressCost(host, seen)] };
  });
}

/** Whether the group works now, and would not without the node. */
function needs(group: Pick<Group, 'members' | 'online'>, node: string, { hasMajority }: Quorum): boolean {
  return hasMajority(group) && !hasMajority(group, node);
}

function clusterCost(node: string, quorum: Quorum, pauses: boolean): readonly Cost[] {
  const { members, up, ram, groups = [], draining } = quorum.view;
  const left = up.filter((other) => other !== node);
  const cost = (what: string): readonly Cost[] => [{ risk: 'cluster', what }];
  const isUsed = up.includes(node);
  if (isUsed && left.every((other) => draining.includes(other)))
    return cost('the last broker that accepts clients');
  const khepri = groups.find(({ type }) => type === 'khepri');
  const voters = khepri ? quorum.merged(khepri) : pauses && { members, online: up };
  if (voters && needs(voters, node, quorum))
    return cost(
      `the quorum of the cluster (${quorum.votes(voters, node)} of ${voters.members.length} nodes would be left)`,
    );
  return isUsed && left.every((other) => ram.includes(other)) ? cost('the last disc node') : [];
}

function queueCost({ node, queues }: Health, quorum: Quorum): readonly Cost[] {
  // Clients declare the other queues again on another node.
  const held = (queues ?? [])
    .map(quorum.merged)
    .filter(({ durable, exclusive, online }) => durable && !exclusive && online.includes(node))
    .filter(({ name }) => !isOfParking(name));
  const cost = (what: string, lost: readonly QueueHealth[]): readonly Cost[] => {
    const count = `${lost.length} ${lost.length === 1 ? 'queue' : 'queues'}`;
    return lost.length === 0
      ? []
      : [{ risk: 'queues', what: `${what} of ${count} (${few(lost.map(queueTitle).sort())})` }];
  };
  const losesQuorum = (queue: QueueHealth) =>
    queue.type !== 'classic' && queue.online.length > 1 && needs(queue, node, quorum);
  return [
    ...cost(
      'the only copy',
      held.filter(({ online }) => online.length === 1),
    ),
    ...cost('the quorum', held.filter(losesQuorum)),
  ];
}

/** Without the coordinator, streams can't elect a leader or be declared. In a cluster of two nodes, the streams' own cost says so. */
function coordinatorCost(node: string, quorum: Quorum): readonly Cost[] {
  const { members, groups = [] } = quorum.view;
  return groups
    .filter((group) => group.type === 'coordinator' && members.length > 2)
    .filter((group) => needs(quorum.merged(group), node, quorum))
    .map((group) => ({ risk: 'queues', what: `the quorum of ${groupTitle(group)}` }));
}

function addressCost(host: string, { fronts, paths, vips, proxies }: Seen): readonly Cost[] {
  const standbys = [...paths.ready].filter(
    ([other]) =>
      other !== host &&
      Object.entries(fronts.get(other)?.servers ?? {}).some(
        ([server, state]) => server !== host && isUp(state),
      ),
  );
  if (vips.length === 0)
    return proxies.includes(host) && standbys.length === 0
      ? [{ risk: 'address', what: 'the last proxy' }]
      : [];
  return vips
    .filter(
      (vip) => fronts.get(host)?.addresses.includes(vip) && !standbys.some(([, own]) => own.includes(vip)),
    )
    .map((vip) => ({ risk: 'address', what: `the address ${vip} (no standby is ready)` }));
}

/** Whether HAProxy sends clients to a server in this state. */
export function isUp(state: string): boolean {
  return /^(UP|no check)/.test(state);
}

/** The costs as problems, without those that the inventory accepts. */
export function lossProblems(losses: readonly Loss[], { accepted, health }: Seen): readonly Problem[] {
  const hasMirrors = health.values().some(({ version }) => version && can(version, 'mirrors'));
  const hasMqtt = health.values().some((view) => mqttNotes(view).length > 0);
  const more = (hasMirrors ? MIRRORS : '') + (hasMqtt ? MQTT_ADVICE : '');
  return losses.flatMap(({ host, costs }) =>
    costs
      .filter(({ risk }) => !accepted.includes(risk))
      .map(({ risk, what }) => ({
        text: `the loss of ${host} would cost ${what}; if that is intended, add ${risk} to rabbit_status_accept`,
        next: REDUNDANCY[risk] + (risk === 'queues' ? more : ''),
        follows:
          risk === 'address'
            ? ['proxies']
            : what.startsWith('the quorum')
              ? ['brokers', 'replicas']
              : ['brokers', ...(risk === 'queues' ? (['policy'] as const) : [])],
        brief: { label: `the loss of ${host} would cost`, item: what },
      })),
  );
}
