import type { Gate, GateContext, HostView } from '../../../../lib/index.ts';
import { joinSettings } from '../../settings/rabbitmq/join.ts';
import { askSpace, diskLimitOf, settingsOf } from '../health/disk-space.ts';
import { isRunning, type Snapshot } from '../node/snapshot.ts';
import { stateRefusals, statesFrom } from '../states/read.ts';
import { type Brokers, statesOf } from '../states/state.ts';
import { classify } from './classify.ts';
import { clusterFaults } from './cluster-faults.ts';
import { clustersOf, foundingCluster, undecided } from './clusters.ts';
import { readCookie } from './cookie.ts';
import { type Founding, foundingOf } from './founding.ts';
import { brokersOf, chooseFounder, founderView } from './founding-node.ts';
import { conflictOf, describeConflict, forgottenWithQueues, remediesFor } from './remedies.ts';

type Nodes = ReadonlyMap<string, Snapshot>;

/** No broker of this run would be refused. */
const canJoin: Gate = {
  name: 'all brokers can become one cluster',
  at: ['preflight', 'before'],
  async check(context) {
    const nodes = await brokersOf(context);
    return refusals(nodes, foundingOf(context.playHosts), namesOf(context.next));
  },
};

/** The existing cluster is complete, except for the stopped nodes and the cookies that the same play repairs. */
const complete: Gate = {
  name: 'the cluster is complete',
  at: ['before'],
  within: 10,
  check: (context) => problems(context, context.roles),
};

const completeFirst: Gate = { ...complete, at: ['preflight', 'before'] };

/** The cluster is complete, and changes made through one member have reached all others. */
const completeAfter: Gate = {
  ...complete,
  name: 'the cluster is complete, and all its members have the same metadata',
  at: ['after'],
  within: 60,
  check: (context) => problems(context, []),
};

/**
 * For roles that make brokers one cluster. Before the run changes anything on any host, no broker would be refused and an
 * existing cluster is complete. After the play, the cluster is complete and all members have the same metadata. If nothing was
 * changed, the gates reuse the facts of the roles.
 */
export const oneCluster: readonly Gate[] = [canJoin, completeFirst, completeAfter];

/**
 * For roles that change what belongs to the whole cluster, such as policies: a change through one node must reach all others.
 * There is no preflight, because an earlier play may complete the cluster.
 */
export const completeCluster: readonly Gate[] = [complete, completeAfter];

/** Why brokers of this run would be refused, and what to do, one sentence each. */
export function refusals(nodes: Nodes, founding: Founding, inRun: readonly string[]): readonly string[] {
  const clusters = clustersOf(nodes, founding);
  const conflicting = undecided(clusters, founding);
  if (conflicting.length > 0) {
    const { what, next } = describeConflict(conflicting);
    return [what, ...next];
  }
  const founders = foundingCluster(clusters, founding);
  const founder = chooseFounder(nodes, founding);
  if (founders === undefined || founder === undefined) return [];
  const { host: name, node: founderNode } = founder;
  const view = founderView(founderNode);
  const checked = inRun.flatMap((host) => {
    const node = nodes.get(host);
    if (node === undefined || host === name) return [];
    const { standing, reason } = classify(node, view, founding.harmless(host));
    // A stopped node may be a member although its disk doesn't show it: this is so with Khepri.
    const known = !isRunning(node) && (view.members?.includes(node.node) ?? false);
    return [{ host, what: reason, standing, known, stored: node.disk.stored }];
  });
  const kept = checked.filter(({ host }) => !founding.givenUp.includes(host));
  const losers = kept.filter(({ standing, known }) => standing === 'data' && !known);
  const forgotten = kept.filter(({ standing, stored }) => standing === 'forgotten' && stored > 0);
  const unpackaged = checked.filter(({ standing }) => standing === 'foreign');
  const away = founders.holds !== 'nothing' && !isRunning(founderNode) && !inRun.includes(name);
  return [
    ...(losers.length > 0 ? [conflictOf([{ host: name, what: founders.what }, ...losers])] : []),
    ...(losers.length > 0
      ? remediesFor(
          [],
          losers.map(({ host }) => host),
        )
      : []),
    ...forgotten.flatMap(({ host, stored }) => forgottenWithQueues(host, stored)),
    ...unpackaged.map(
      ({ host, what }) =>
        `${host} is a member of another cluster (${what}): remove it from the group; or make it leave that cluster, which destroys data that only this node has, and run there: rabbitmqctl stop_app && rabbitmqctl reset && rabbitmqctl start_app`,
    ),
    ...(away
      ? [
          `seed node ${name} is stopped and excluded from this run: ts-play start-cluster.ts -i INVENTORY starts it`,
        ]
      : []),
  ];
}

/**
 * Problems of the cluster. If there are any, asks again without cached facts: these may be older than the last change.
 * @param roles the roles that are still to run
 */
async function problems(context: GateContext, roles: readonly string[]): Promise<readonly string[]> {
  const inRun = namesOf(context.next);
  const joined = roles.includes('rabbit-join') ? inRun : [];
  if ((await problemsOf(await brokersOf(context), context, joined)).length === 0) return [];
  const nodes = await brokersOf(context, true);
  const otherCookie = await silentWithOtherCookie(nodes, context);
  const restored = roles.includes('erlang-cookie') ? otherCookie.filter((host) => inRun.includes(host)) : [];
  return problemsOf(nodes, context, [...joined, ...restored], otherCookie);
}

/** The hosts whose broker does not answer or still boots, and whose cookie file no running broker has. Tools log in with that file. */
async function silentWithOtherCookie(
  nodes: Nodes,
  { playHosts, query }: GateContext,
): Promise<readonly string[]> {
  const silent = [...nodes].flatMap(([host, node]) =>
    node.silent !== undefined || node.unit === 'activating' ? host : [],
  );
  if (silent.length === 0 || !nodes.values().some(isRunning)) return [];
  const cookies = await query(playHosts, readCookie);
  const cookieOf = (host: string) => cookies.get(host)?.fingerprint();
  const working = [...nodes].flatMap(([host, node]) => (isRunning(node) ? [cookieOf(host)] : []));
  return silent.filter((host) => !working.includes(cookieOf(host)));
}

async function problemsOf(
  nodes: Nodes,
  context: GateContext,
  repaired: readonly string[],
  otherCookie: readonly string[] = [],
): Promise<readonly string[]> {
  const { playHosts } = context;
  const { brokers, harmful } = nodes.values().every(isRunning)
    ? { brokers: statesOf(namesOf(playHosts), nodes), harmful: [] }
    : await evaluateStarts(nodes, context, repaired);
  if (harmful.length > 0 || playHosts.some((host) => host.setting(joinSettings, 'rabbit_allow_partial')))
    return harmful;
  const founding = foundingOf(playHosts);
  const clusters = clustersOf(nodes, founding);
  const cluster = foundingCluster(clusters, founding);
  // The gate canJoin reports these.
  if (cluster === undefined || undecided(clusters, founding).length > 0) return [];
  const silent = namesOf(playHosts).filter((name) => !nodes.has(name));
  return clusterFaults({ nodes, brokers, cluster, silent, repaired, otherCookie });
}

/** No variable allows a run on a broker whose start would do harm: several roles start or restart brokers. */
async function evaluateStarts(nodes: Nodes, context: GateContext, repaired: readonly string[]) {
  const brokers = await asRepaired(await statesFrom(context, context.playHosts, nodes), context, repaired);
  const harmful = stateRefusals(brokers, (host) => {
    const node = nodes.get(host);
    return node && !isRunning(node) && namesOf(context.next).includes(host) ? 'site' : undefined;
  });
  return { brokers, harmful };
}

/** The states after the changes that the run makes before it starts these hosts' brokers. */
async function asRepaired(
  brokers: Brokers,
  { next, roles, query }: GateContext,
  repaired: readonly string[],
): Promise<Brokers> {
  const after = new Map(brokers);
  const opensPorts = next.some((host) => host.setting(joinSettings, 'rabbit_firewall') === 'manage');
  for (const host of next.filter(({ name }) => repaired.includes(name))) {
    const broker = brokers.get(host.name);
    // The run waits for it to resume.
    if (broker?.state === 'paused' && opensPorts) after.set(host.name, { ...broker, state: 'minority' });
    if (broker?.state !== 'full' || !roles.includes('rabbit-config')) continue;
    const [space] = (await query([host], askSpace)).values();
    const settings = new Map([...(space?.settings ?? []), ...Object.entries(settingsOf(host))]);
    if (space && space.free > diskLimitOf({ ...space, settings }))
      after.set(host.name, { ...broker, state: 'stopped' });
  }
  return after;
}

function namesOf(hosts: readonly HostView[]): readonly string[] {
  return hosts.map(({ name }) => name);
}
