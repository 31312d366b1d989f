import type { ConnectionInfo } from '../domain/client-test/connection-info.ts';
import type { Verdict } from '../domain/client-test/evaluate.ts';
import { few } from '../domain/few.ts';
import { describeUnderway } from '../domain/migration/progress/unfinished.ts';
import { canApply } from '../domain/migration/report/policies.ts';
import { checklistNotes } from '../domain/rabbitmq/health/checklist-notes.ts';
import { type QueueHealth, queueTitle, type RaftGroup } from '../domain/rabbitmq/health/health.ts';
import { isUnreplicated } from '../domain/rabbitmq/health/safety.ts';
import { WEAK_COOKIE_NOTE } from '../domain/rabbitmq/membership/weak-cookie.ts';
import type { Policy } from '../domain/rabbitmq/node/snapshot.ts';
import { patternMatches } from '../domain/rabbitmq/policies/pattern.ts';
import type { BrokerState } from '../domain/rabbitmq/states/state.ts';
import { NEWEST_KNOWN, unknownSeriesWarnings } from '../domain/rabbitmq/versions/capabilities.ts';
import { refusals } from './admission.ts';
import { alarmsOf } from './alarms.ts';
import { disconnected, divergent, memberProblems, unknownMembers } from './brokers.ts';
import { type Cause, causesOf, type Problem } from './causes.ts';
import { clientFindings } from './clients.ts';
import type { Stranded } from './details.ts';
import { clocks, cookies, fileSystems } from './hosts.ts';
import { type Loss, lossesOf, lossProblems } from './losses.ts';
import { messageProblems, unlimitedNotes } from './messages.ts';
import { mqttNotes } from './mqtt.ts';
import { drainedHosts, outOfServiceProblems } from './out-of-service.ts';
import { outageProblems } from './outage.ts';
import { partitionOf, partitionProblem, partitionRisks } from './partitions.ts';
import { fullFrontends, pathProblems, proxyProblems, vipProblem } from './proxies.ts';
import { quorumOf } from './quorum.ts';
import { degradedQueues, firstQueues, groupProblems, smallStreamNotes } from './replicas.ts';
import type { Seen } from './seen.ts';
import { type NodeState, nodeStateOf, stateProblems } from './states.ts';
import { unfinishedProblems } from './unfinished.ts';
import { unlikeBrokers } from './unlike.ts';
import { deletedPolicyProblems } from './unlisted.ts';
import { updateNotes } from './updates.ts';
import { waitingProblems } from './waiting.ts';

/** The status of the cluster as plain data. */
export interface Status {
  readonly cluster: string | null;
  readonly store: string | null;
  readonly nodes: readonly {
    readonly host: string;
    readonly node: string | null;
    readonly type: 'disc' | 'ram' | null;
    readonly state: NodeState;
    /** The state from which playbooks decide. */
    readonly condition: BrokerState;
    readonly rabbitmq: string | null;
    readonly erlang: string | null;
    readonly certificateEnds: string | null;
  }[];
  readonly queues: {
    readonly total: number;
    /** Queues with missing or unsynchronised replicas. */
    readonly degraded: readonly string[];
    /** Queues on one node only. */
    readonly single: readonly string[];
  };
  readonly proxies: readonly {
    readonly host: string;
    readonly servers: Readonly<Record<string, string>> | null;
    /** The URL and user of the stats page. */
    readonly page: string | null;
  }[];
  readonly policies: readonly Policy[];
  readonly vips: readonly { readonly address: string; readonly holders: readonly string[] }[];
  /** The ports for clients, at the proxies and at the brokers. */
  readonly ports: readonly Omit<Verdict, 'findings'>[];
  readonly disabledFlags: readonly string[];
  readonly losses: readonly Loss[];
  readonly connect?: ConnectionInfo | undefined;
  /** The hosts that drain.ts has taken out of service. */
  readonly drained?: readonly string[];
  /** Problems, one sentence each. */
  readonly wrong: readonly string[];
  /** The same problems, grouped by their causes. */
  readonly causes?: readonly Cause[];
  /** Khepri and the stream coordinator. */
  readonly groups?: readonly RaftGroup[];
  /** Findings that may be intended. */
  readonly remarks: readonly string[];
}

/** Combines the facts of all hosts. */
export function statusOf(seen: Seen): Status {
  const partition = partitionOf(seen.health);
  const current = new Map([...seen.health].filter(([, { node }]) => !partition?.stale.includes(node)));
  // A node whose application is stopped knows nothing about the others, and a node that is cut off knows too little.
  const views = [...current.values()].sort(
    (a, b) => Number(b.running) - Number(a.running) || b.up.length - a.up.length,
  );
  const [view] = views;
  const queues = view?.queues ?? [];
  const losses = lossesOf({ ...seen, health: current });
  const vips = seen.vips.map((address) => ({
    address,
    holders: losses
      .map(({ host }) => host)
      .filter((host) => (seen.fronts.get(host)?.addresses ?? seen.addresses.get(host))?.includes(address)),
  }));
  const nodes = seen.brokers.map((host) => nodeOf(host, seen));
  const nodeCount = view?.members.length ?? 0;
  const degraded = view ? degradedQueues(quorumOf(view, views)) : [];
  const single = queues.filter((queue) => isUnreplicated(queue) && !queue.exclusive).map(queueTitle);
  const disabledFlags = (view?.flags ?? []).filter(({ enabled }) => !enabled).map(({ name }) => name);
  const unlike = unlikeBrokers(seen.checklists, seen.plugins);
  const isServing = (host: string) =>
    nodes.some((node) => node.host === host && node.state === 'running') ||
    vips.some(({ holders }) => holders.includes(host));
  const clients = clientFindings(seen);
  const waiting = waitingProblems(seen);
  const problems: readonly Problem[] = [
    ...unfinishedProblems(seen),
    ...(waiting.length > 0 ? waiting : outageProblems(seen)),
    ...outOfServiceProblems(seen, isServing),
    ...(seen.migration ? describeUnderway(seen.migration) : []).map((text) => ({
      text,
      next: seen.migration?.progress?.next ?? '',
    })),
    ...(partition ? [partitionProblem(partition)] : []),
    ...memberProblems(views, partition?.stale),
    ...alarmsOf(view, seen),
    ...disconnected(current),
    ...divergent(seen, partition?.stale),
    ...stateProblems(seen),
    ...deletedPolicyProblems(seen),
    ...seen.connections.map(
      (text): Problem => ({
        text,
        next: 'correct the name resolution or the firewall of these hosts',
        follows: ['links', 'partition', 'setup'],
      }),
    ),
    ...(view?.running && view.queues === null
      ? [{ text: 'the queues could not be listed', next: `see the log of ${view.node}` }]
      : []),
    // Maintenance mode closes the ports, and only its end may open them.
    ...refusals(
      new Map([...seen.admissions].filter(([host]) => nodeStateOf(host, seen) !== 'in maintenance')),
    ),
    ...unknownMembers(seen, views),
    ...cookies(seen.hosts),
    ...unlike.problems.map((text) => ({
      text,
      next: 'run ts-play site.ts to enable the plugin',
      follows: ['setup'] as const,
    })),
    ...groupProblems(view),
    ...firstQueues(degraded),
    ...strandedProblems(seen),
    ...fullFrontends(seen),
    ...proxyProblems(seen),
    ...vips
      .filter(({ holders }) => holders.length !== 1)
      .map(({ address, holders }) => vipProblem(address, holders, seen)),
    ...pathProblems(seen),
    ...clients.wrong,
    ...lossProblems(losses, seen),
    ...messageProblems(seen),
    ...(seen.watchdogs?.problems ?? []),
    ...(seen.foreignSettings ?? []),
  ];
  return {
    cluster: view?.clusterName ?? null,
    store: view?.store ?? null,
    nodes,
    queues: { total: queues.length, degraded: degraded.map(({ text }) => text), single },
    proxies: seen.proxies.map((host) => ({
      host,
      servers: seen.fronts.get(host)?.servers ?? null,
      page: seen.pages.get(host) ?? null,
    })),
    policies: seen.policies,
    vips,
    ports: (seen.clients?.ports ?? []).map(({ findings: _, ...port }) => port),
    groups: view?.groups ?? [],
    disabledFlags,
    losses,
    connect: seen.connect,
    drained: drainedHosts(seen.outOfService),
    wrong: problems.map(({ text }) => text),
    causes: causesOf(problems),
    remarks: [
      ...unlimitedNotes(
        seen.details,
        nodes.flatMap(({ rabbitmq }) => rabbitmq ?? []),
      ),
      ...smallStreamNotes(queues, seen.wantedMembers, nodeCount),
      ...mqttNotes(view),
      ...clients.remarks,
      ...(seen.hosts.values().some(({ isCookieWeak }) => isCookieWeak) ? [WEAK_COOKIE_NOTE] : []),
      ...versions(nodes.flatMap(({ rabbitmq }) => rabbitmq ?? [])),
      ...unknownSeriesWarnings(nodes.flatMap(({ rabbitmq }) => rabbitmq ?? [])),
      ...updateNotes(seen.updates),
      ...(seen.vrrp?.faults ?? []),
      ...(seen.networkd ?? []),
      ...(seen.unlisted ?? []),
      ...unlike.notes,
      ...(single.length > 0 ? [`${single.length} queues are on one node only: ${few(single)}`] : []),
      ...(seen.wantsLimits ? unlimited(queues) : []),
      ...overlaps(seen.policies, queues, view?.version ?? NEWEST_KNOWN),
      ...(disabledFlags.length > 0 ? [`feature flags not enabled: ${few(disabledFlags)}`] : []),
      ...partitionRisks(seen, queues),
      ...(seen.watchdogs?.notes ?? []),
      ...(seen.proxyChecks ?? []),
      ...checklistNotes(seen.checklists, nodeCount),
      ...clocks(seen.hosts, seen.took),
      ...fileSystems(seen.hosts),
    ],
  };
}

function nodeOf(host: string, seen: Seen): Status['nodes'][number] {
  const own = seen.health.get(host);
  const hostFacts = seen.hosts.get(host);
  return {
    host,
    node: own?.node ?? null,
    type: own ? (own.ram.includes(own.node) ? 'ram' : 'disc') : null,
    state: nodeStateOf(host, seen),
    condition: seen.states.get(host)?.state ?? 'unreachable',
    rabbitmq: own?.version ?? null,
    erlang: own?.erlang ?? null,
    certificateEnds: hostFacts?.certificateEnds ?? null,
  };
}

function unlimited(queues: readonly QueueHealth[]): readonly string[] {
  const open = queues.filter(({ limited, exclusive }) => !limited && !exclusive).map(queueTitle);
  if (open.length === 0) return [];
  return [
    `${open.length} queues have no maximum length: ${few(open)}; add { max-length: 100000, overflow: reject-publish } to ha_policy_definition, or to their own policy if the replication policy does not apply to them`,
  ];
}

function versions(all: readonly string[]): readonly string[] {
  const different = [...new Set(all)].sort();
  return different.length > 1 ? [`the nodes run different versions: ${different.join(', ')}`] : [];
}

/** Policies with the same priority that match the same queue: it is undefined which one applies. */
function overlaps(
  policies: readonly Policy[],
  queues: readonly QueueHealth[],
  version: string,
): readonly string[] {
  const pairs = new Set<string>();
  for (const { vhost, name, type } of queues) {
    const matching = policies.filter(
      (policy) =>
        policy.vhost === vhost && canApply(policy, type, version) && patternMatches(policy.pattern, name),
    );
    const top = Math.max(...matching.map(({ priority }) => priority));
    const equal = matching.filter(({ priority }) => priority === top).map((policy) => policy.name);
    if (equal.length > 1) pairs.add(equal.sort().join(' and '));
  }
  return [...pairs].map((pair) => `the policies ${pair} match the same queues with the same priority`);
}

/** The bound queues of nodes that are down. RabbitMQ rejects a message if one of its queues is unavailable. */
function strandedProblems({ details, health }: Pick<Seen, 'details' | 'health'>): readonly Problem[] {
  const all = details?.stranded ?? [];
  const kinds = new Map(all.map((each) => [`${each.node} ${each.durable}`, each]));
  return [...kinds.values()].map((kind) => {
    const queues = all.filter(({ node, durable }) => node === kind.node && durable === kind.durable);
    const sources = queues.flatMap(({ vhost, exchanges }) =>
      exchanges.map((name) => queueTitle({ vhost, name })),
    );
    return {
      text: `publishers to ${few([...new Set(sources)].sort())} get a nack for each message that is routed to these queues of ${kind.node}: ${few(queues.map(queueTitle).sort())}`,
      next: remedy(kind),
      // A node that is only cut off may still have the consumers of these queues.
      follows: [...health].flatMap(([host, { node }]) =>
        node === kind.node ? (`link ${host}` as const) : [],
      ),
    };
  });
}

/** `rabbitmqctl delete_queue` needs the queue's node. */
function remedy({ node, durable }: Stranded): string {
  return durable
    ? `start that broker. Durable queues are never removed automatically, because their messages return with it. To unbind them, so that they miss all messages until you bind them again, run on another broker: rabbitmqctl eval '[{B, rabbit_binding:remove(B, <<"cli">>)} || Q <- rabbit_amqqueue:list(), amqqueue:is_classic(Q), amqqueue:is_durable(Q), amqqueue:qnode(Q) == list_to_atom("${node}"), B <- rabbit_binding:list_for_destination(amqqueue:get_name(Q)), element(4, element(2, B)) /= <<>>].'`
    : `if that broker is down and not just cut off, its transient queues are lost anyway. The watchdog removes only the exclusive ones automatically, because the others survive a partition. To delete them all, run on another broker: rabbitmqctl eval '[rabbit_amqqueue:internal_delete(Q, <<"cli">>) || Q <- rabbit_amqqueue:list(), not amqqueue:is_durable(Q), amqqueue:qnode(Q) == list_to_atom("${node}")].'`;
}
