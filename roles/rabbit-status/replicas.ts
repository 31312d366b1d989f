import { sh } from '../../lib/index.ts';
import { few } from '../domain/few.ts';
import { type Health, type QueueHealth, queueTitle } from '../domain/rabbitmq/health/health.ts';
import { isTooSmall, targetSize } from '../domain/rabbitmq/queues/placement.ts';
import { groupTitle, hasMajority, memberFaults } from '../domain/rabbitmq/queues/raft.ts';
import type { Problem } from './causes.ts';
import type { Quorum } from './quorum.ts';

/** How many queues get a line of their own. */
const MAX_QUEUES = 10;

const REPAIR_MEMBERS = 'run ts-play site.ts --role ha-policy';

const UNAVAILABLE = 'unavailable queues:';

/** One problem for each queue with missing or unsynchronised replicas. The unavailable queues come first. */
export function degradedQueues(quorum: Quorum): readonly Problem[] {
  const { queues, members: nodes } = quorum.view;
  const problems = (queues ?? [])
    .filter((queue) => isDegraded(queue) || isTooSmall(queue, nodes.length))
    .map((queue): Problem => {
      const { type, members, online } = queue;
      const isAvailable = type === 'classic' ? online.length > 0 : quorum.hasMajority(quorum.merged(queue));
      const missing = members.filter((node) => !online.includes(node));
      const size = isTooSmall(queue, nodes.length) ? targetSize(queue, nodes.length) : undefined;
      return {
        text: `${groupTitle(queue)}${isAvailable ? '' : ' is unavailable'}: ${online.length} of ${members.length} replicas are in sync${size ? `, and it should have ${size}` : ''}`,
        next: isAvailable
          ? repairOf(queue)
          : `start or restart the brokers with its replicas: ${missing.join(', ')}`,
        explains: ['replicas'],
        // Members are added only in a complete cluster.
        follows: [
          ...missing.map((node) => `node ${node}` as const),
          ...(size && isAvailable ? (['brokers'] as const) : []),
        ],
        brief: {
          label: isAvailable ? 'queues with missing replicas:' : UNAVAILABLE,
          item: queueTitle(queue),
        },
      };
    });
  return problems.toSorted((a, b) => Number(isUnavailable(b)) - Number(isUnavailable(a)));
}

function isUnavailable({ brief }: Problem): boolean {
  return typeof brief === 'object' && brief.label === UNAVAILABLE;
}

function repairOf({ type, vhost, name, members, online }: QueueHealth): string {
  if (type === 'classic')
    return `on a broker, run: ${sh`rabbitmqctl sync_queue -p ${vhost} ${name}`}; the queue blocks until it is synchronised`;
  return online.length < members.length
    ? `if the replicas do not catch up, ${REPAIR_MEMBERS}`
    : REPAIR_MEMBERS;
}

/** The first of these problems, and the number of the others. */
export function firstQueues(degraded: readonly Problem[]): readonly Problem[] {
  const others = degraded.slice(MAX_QUEUES);
  if (others.length === 0) return degraded;
  const hasCauses = others.every(({ follows = [] }) => follows.length > 0);
  const unavailable = others.filter(isUnavailable).length;
  return [
    ...degraded.slice(0, MAX_QUEUES),
    {
      text: `${others.length} more queues have missing replicas${unavailable > 0 ? `, and ${unavailable} of them are unavailable` : ''}`,
      next: 'repair the queues above, then run ts-play status.ts again',
      follows: hasCauses ? [...new Set(others.flatMap(({ follows = [] }) => follows))] : [],
    },
  ];
}

function isDegraded({ type, members, online, leader, exclusive }: QueueHealth): boolean {
  if (exclusive) return false;
  return leader === null || online.length < members.length || (type !== 'classic' && members.length === 0);
}

/** Faults of Khepri and the stream coordinator. RabbitMQ adds and removes members by itself, so only a risky delay counts. */
export function groupProblems(view: Health | undefined): readonly Problem[] {
  if (view?.groups === undefined) return [];
  return memberFaults(view, view.groups)
    .filter(({ group, fault }) => fault === 'stopped' || !hasMajority(group, group.online.slice(0, 1)))
    .map(({ group, node, fault }) => ({
      text: `${groupTitle(group)} ${fault === 'obsolete' ? 'still has a member on the removed node' : 'has no running member on'} ${node}`,
      next: REPAIR_MEMBERS,
      explains: ['replicas'],
      follows: ['brokers'],
    }));
}

/**
 * A stream starts on all brokers, but the replication policy does not make it grow with the cluster.
 * @param wanted the members that the inventory asks of a quorum queue
 */
export function smallStreamNotes(
  queues: readonly QueueHealth[],
  wanted: number | undefined,
  nodes: number,
): readonly string[] {
  const size = targetSize({ target: wanted ?? 0 }, nodes);
  const small = queues.filter(
    ({ type, target, members }) => type === 'stream' && !target && members.length < size,
  );
  if (small.length === 0 || size <= targetSize({ target: null }, nodes)) return [];
  return [
    `streams with fewer than the ${size} replicas that the inventory asks for: ${few(small.map(queueTitle))}; add each missing replica on a broker, with: runuser -u rabbitmq -- /usr/lib/rabbitmq/bin/rabbitmq-streams add_replica --vhost VHOST STREAM NODE`,
  ];
}
