import { defineOperation, defineTask, lines, type PlayError, service, sh, step } from '../../../lib/index.ts';
import { failedError } from '../../domain/errors.ts';
import { lastStopped, membersOf, minorityOf } from '../../domain/rabbitmq/boot/blocked.ts';
import {
  askEvidence,
  type Evidence,
  FORGOTTEN_FOLDER,
  refuseSilent,
} from '../../domain/rabbitmq/boot/evidence.ts';
import { askForNewest } from '../../domain/rabbitmq/boot/waiting.ts';
import { definitionsFirst } from '../../domain/rabbitmq/entities/definitions-saved.ts';
import { writer } from '../../domain/rabbitmq/erlang/writer.ts';
import { askHealth, type Health, queueTitle } from '../../domain/rabbitmq/health/health.ts';
import { forgotten, type NodeWant } from '../../domain/rabbitmq/membership/forgotten.ts';
import { BROKER_SERVICE, underLock } from '../../domain/rabbitmq/node/commands.ts';
import { hostOfNode, isOnHost } from '../../domain/rabbitmq/node/names.ts';
import { withoutMembers } from '../../domain/rabbitmq/queues/without-members.ts';
import { CLUSTER_ROLE } from '../../domain/self-contained-steps.ts';
import { params } from './params.ts';

/** Removes a node from the cluster on the disk of a stopped node, which can then start first. The others follow. */
const forgottenOffline = defineTask<NodeWant, Evidence>({
  name: 'rabbit-forgotten-offline',
  title: ({ node }) => `forget ${node}, offline`,
  fact: () => askEvidence,
  diff: ({ members }, { node }) =>
    members.includes(node) ? [{ what: 'membership', from: node, to: 'none' }] : [],
  apply: ({ node }) =>
    lines(
      underLock,
      sh`if ! output=$(${writer.forget(node, { offline: true })} 2>&1); then
  case $output in
    *not_a_cluster_node* | *'not in the cluster'*) ;;
    *) printf '%s\n' "$output" >&2; exit 1 ;;
  esac
fi`,
      sh`mkdir -p ${FORGOTTEN_FOLDER}`,
      sh`: >${`${FORGOTTEN_FOLDER}/${node}`}`,
    ),
});

/** Makes the remaining nodes forget a lost node. */
export const rabbitForget = defineOperation({
  name: 'rabbit-forget',
  ...CLUSTER_ROLE,
  description: 'Removes a dead node from its cluster, even while the whole cluster is down.',
  params,
  steps: ({ node: name, offline, queues: withQueues, newest }) => [
    step('forget the node', async (context) => {
      const { hosts, playHosts, query, warn } = context;
      const disks = await query(playHosts, askEvidence);
      refuseSilent(disks);
      const brokers = [...disks.values()];
      const onKhepri = brokers.some(({ store }) => store === 'khepri');
      // First: without a majority, a broker on Khepri doesn't report its health. A disk that can't be read lists no members.
      if (onKhepri && (minorityOf(disks) || !brokers.some((each) => each.running)))
        throw withoutMajority(findNode(name, disks, []) ?? name);
      const health = await query(hosts, askHealth);
      const node = findNode(name, disks, [...health.values()]);
      if (node === undefined) return;
      const others = [...disks].filter(
        ([host, disk]) => disk.node !== node && hosts.some((h) => h.name === host),
      );
      const running =
        others.find(([, disk]) => disk.running && disk.members.includes(node)) ??
        others.find(([, disk]) => disk.running);
      refuseRunning(node, [
        ...[...disks.values()].flatMap((disk) => (disk.running ? [disk.node] : [])),
        ...[...health.values()].flatMap((view) => view?.up ?? []),
      ]);
      if (!offline) {
        if (running === undefined) throw noneRuns(node);
        const [acting] = running;
        const view = health.get(acting);
        if (view !== undefined && !withQueues) refuseQueues(node, view);
        const runs = others.filter(([, disk]) => disk.running).map(([host]) => host);
        const tasks = [...definitionsFirst(context, runs), withoutMembers({ node }), forgotten({ node })];
        return (host) => (host.name === acting ? tasks : []);
      }
      if (running !== undefined) throw otherRuns(node, running[1].node);
      if (others.length === 0) throw new Error(`the play has no member other than ${node}`);
      const last = lastStopped(others, newest);
      const [[chosen, disk]] = last;
      if (last.length > 1 && disk.members.includes(node))
        throw failedError(
          'the cluster would continue with the data of only one broker, which must be the newest',
          { next: `add --newest HOST. ${askForNewest(last.map(([host]) => host))}` },
        );
      if (disk.members.includes(node)) warn(`queues that are only on ${node} are lost`);
      return (host) =>
        // This can't interrupt a first boot, since the node has other members.
        host.name === chosen
          ? [service({ name: BROKER_SERVICE, state: 'stopped' }), forgottenOffline({ node })]
          : [];
    }),
  ],
});

/**
 * Finds a node by its name or its host name, also without the domain; undefined if no cluster knows it any more.
 * @throws Error if several nodes have this host name
 * @internal A part of `rabbitForget`.
 */
export function findNode(
  name: string,
  disks: ReadonlyMap<string, Evidence>,
  views: readonly (Health | undefined)[],
): string | undefined {
  const known = [
    ...membersOf(disks),
    ...views.flatMap((view) => view?.members ?? []),
    ...views.flatMap((view) => (view?.queues ?? []).flatMap(({ members }) => members)),
  ];
  const exact = known.find((node) => node === name || hostOfNode(node) === name);
  if (exact !== undefined || name.includes('.')) return exact;
  const [found, ...others] = new Set(known.filter((node) => isOnHost(node, name)));
  if (others.length > 0)
    throw new Error(
      `several nodes have the host name ${name}: specify one of ${[found, ...others].join(', ')}`,
    );
  return found;
}

/** @param running nodes that run, as reported by themselves or by others */
function refuseRunning(node: string, running: readonly string[]): void {
  if (!running.includes(node)) return;
  throw failedError(`${node} runs, and only a stopped node can be forgotten`, {
    next: 'remove it with scale-in.ts',
  });
}

function refuseQueues(node: string, view: Health): void {
  const lost = (view.queues ?? []).filter(
    ({ exclusive, members }) => !exclusive && members.length === 1 && members[0] === node,
  );
  if (lost.length === 0) return;
  throw failedError(
    `${lost.map(queueTitle).join(', ')} would be lost: only ${node} has ${lost.length === 1 ? 'it' : 'them'}`,
    { next: `start ${node} again, or allow the loss: -e queues=true` },
  );
}

function noneRuns(node: string): PlayError {
  return failedError(`no member other than ${node} runs, so no node can forget it`, {
    next: "start the cluster with start-cluster.ts; if it reports that it can't start without that node: -e offline=true",
  });
}

function otherRuns(node: string, other: string): PlayError {
  return failedError(
    `${other} runs, so ${node} can't be forgotten offline: the running nodes would not learn of it`,
    { next: 'run it again without -e offline=true' },
  );
}

function withoutMajority(node: string): PlayError {
  return failedError(
    `${node} can't be forgotten now, not even offline: this cluster keeps its metadata in Khepri, which needs a majority of running nodes`,
    {
      next: 'start a majority of the nodes, then run this again without --offline; if that is impossible, start-cluster.ts shows the options',
    },
  );
}
