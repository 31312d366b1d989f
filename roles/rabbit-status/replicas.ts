import { sh } from '../../lib/index.ts';
import { type Health, type QueueHealth, queueTitle } from '../domain/rabbitmq/facts/health.ts';
import { isTooSmall, targetSize } from '../domain/rabbitmq/rules/queue-members.ts';
import { groupTitle, hasMajority, memberFaults } from '../domain/rabbitmq/rules/raft.ts';
import type { Problem } from './causes.ts';

/** How many queues get a line of their own. */
const MAX_QUEUES = 10;

const REPAIR_MEMBERS = 'run ts-play site.ts --role ha-policy';

/** One problem for each queue with missing or unsynchronised replicas. */
export function degradedQueues(queues: readonly QueueHealth[], nodes: number): readonly Problem[] {
  return queues
    .filter((queue) => isDegraded(queue) || isTooSmall(queue, nodes))
    .map((queue) => {
      const { type, members, online } = queue;
      const text = `${groupTitle(queue)}: ${online.length} of ${members.length} replicas are in sync`;
      if (isTooSmall(queue, nodes))
        return {
          text: `${text}, and it should have ${targetSize(queue, nodes)}`,
          next: REPAIR_MEMBERS,
          explains: ['replicas'],
        };
      const isAvailable = type === 'classic' ? online.length > 0 : hasMajority(queue);
      return {
        text,
        next:
          type === 'classic'
            ? `on a broker, run: ${sh`rabbitmqctl sync_queue -p ${queue.vhost} ${queue.name}`}; the queue blocks until it is synchronised`
            : `if the replicas do not catch up, ${REPAIR_MEMBERS}`,
        explains: ['replicas'],
        follows: members.filter((node) => !online.includes(node)).map((node) => `node ${node}` as const),
        brief: {
          label: isAvailable ? 'queues with missing replicas:' : 'unavailable queues:',
          item: queueTitle(queue),
        },
      };
    });
}

/** The first of these problems, and the number of the others. */
export function firstQueues(degraded: readonly Problem[]): readonly Problem[] {
  const others = degraded.slice(MAX_QUEUES);
  if (others.length === 0) return degraded;
  const follows = others[0]?.follows?.filter((each) =>
    others.every((other) => other.follows?.includes(each)),
  );
  const text = `${others.length} more queues have missing replicas`;
  return [
    ...degraded.slice(0, MAX_QUEUES),
    { text, next: 'repair the queues above, then run ts-play status.ts again', follows: follows ?? [] },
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
    }));
}
