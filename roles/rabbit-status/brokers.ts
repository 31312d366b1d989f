import { few } from '../domain/few.ts';
import { serverName } from '../domain/haproxy/names.ts';
import type { Health } from '../domain/rabbitmq/health/health.ts';
import { unknownHealth } from '../domain/rabbitmq/health/safety.ts';
import { metadataRepair } from '../domain/rabbitmq/membership/cluster-faults.ts';
import { divergence } from '../domain/rabbitmq/membership/divergence.ts';
import { BROKER_SERVICE } from '../domain/rabbitmq/node/commands.ts';
import { START } from '../domain/rabbitmq/states/explain.ts';
import type { Problem } from './causes.ts';
import type { Seen } from './seen.ts';

/**
 * Members that are down, and health queries that failed.
 * @param stale the nodes on the stale side of a partition, which are not down
 */
export function memberProblems(views: readonly Health[], stale: readonly string[] = []): readonly Problem[] {
  const view = views.find(({ members }) => members.length > 0);
  if (view === undefined) {
    const text =
      views.length === 0
        ? 'no broker answers'
        : 'the health of the cluster is unknown: no broker lists its members';
    return [{ text, next: START, follows: ['brokers'], explains: ['cluster'] }];
  }
  return [
    ...view.members
      .filter((node) => !view.up.includes(node) && !stale.includes(node))
      .map(
        (node): Problem => ({
          text: `${node} is down`,
          next: `start its broker; if its host is permanently lost, run ts-play forget-node.ts --node ${node}`,
          // It only repeats the state of its host, if the inventory has that host.
          follows: [`node ${node}`],
          brief: 'omitted',
        }),
      ),
    ...unknownHealth(views).map(
      (text): Problem => ({ text, next: "see the broker's log", follows: ['links'] }),
    ),
  ];
}

/** One problem for all running members that do not see each other. @param health by host */
export function disconnected(health: Seen['health']): readonly Problem[] {
  const running = [...health].filter(([, view]) => view.running).map(([host, view]) => ({ host, ...view }));
  const misses = (one: Health, { node }: Health) =>
    node !== one.node && one.members.includes(node) && !one.up.includes(node);
  const pairs = running.flatMap((one, index) =>
    running
      .filter((other, at) => misses(one, other) && !(at < index && misses(other, one)))
      .map((other) => [one, other] as const),
  );
  if (pairs.length === 0) return [];
  const between = pairs.map(([one, other]) => `between ${one.host} and ${other.host}`);
  return [
    {
      text: pairs.map(([one, other]) => `${one.node} does not see ${other.node}, which runs`).join('; '),
      next: `restore the network and open the ports 4369 and 25672 ${few(between)}; if the brokers do not reconnect, run systemctl restart ${BROKER_SERVICE} on one of them`,
      follows: ['partition', 'cookies'],
      explains: [
        'links',
        'brokers',
        'cluster',
        ...pairs
          .flat()
          .flatMap(
            ({ host, node }) => [`link ${host}`, `node ${node}`, `broker ${serverName(host)}`] as const,
          ),
      ],
      brief: 'omitted',
    },
  ];
}

/** Members whose metadata differs from the majority's. */
export function divergent({ live, health }: Seen, stale: readonly string[] = []): readonly Problem[] {
  return [...divergence(live.filter(({ node }) => !stale.includes(node)))].map(([node, what]) => {
    const [host = node, view] = [...health].find(([, each]) => each.node === node) ?? [];
    return {
      text: `${node} differs from the other members: ${what}`,
      next: metadataRepair(host, view?.store === 'khepri'),
      follows: [`link ${host}`],
    };
  });
}

/** Running members of the cluster that are not in the inventory. */
export function unknownMembers({ health, brokers }: Seen, [view]: readonly Health[]): readonly Problem[] {
  // Such a member may be on a host that did not answer.
  if (health.size < brokers.length) return [];
  const known = new Set([...health.values()].map(({ node }) => node));
  const unknown = view?.members.filter((node) => !known.has(node) && view.up.includes(node)) ?? [];
  return unknown.map((node) => ({
    text: `${node} runs in the cluster, but is not in the inventory`,
    next: 'add its host to the group of the brokers; ts-play scale-in.ts can then remove it',
  }));
}
