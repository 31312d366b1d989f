import { formatSize } from '../../../../lib/index.ts';
import { few } from '../../few.ts';
import { isRejected, rejectionOf, remedyOf } from '../../rabbitmq/versions/rejections.ts';
import type { ClusterState } from './cluster-state.ts';
import {
  blocker,
  difference,
  type Evaluated,
  idOfQueue,
  isMoveTo4,
  KEEP,
  type PlannedQueue,
  type Remark,
  sum,
  type Target,
} from './model.ts';
import type { Policies } from './policies.ts';
import { evaluateReturns } from './returns.ts';
import { settingOf } from './settings.ts';

/** Bytes that a quorum queue stores for each message besides its body. */
const OVERHEAD = 300;
/** RabbitMQ advises a review of the design above this number of quorum queues. */
const MANY_QUEUES = 5000;

const SWITCHED_OR_NO_CLIENTS = /^(amqp(\/ssl)?|clustering(\/ssl)?|https?(\/prometheus)?)$/;

const idsOf = (queues: readonly PlannedQueue[]) => queues.map(({ queue }) => idOfQueue(queue));

const matter = (name: string, remark: Remark): Evaluated => ({ kind: 'cluster', name, remarks: [remark] });

/** What concerns no single queue or client. */
export function evaluateCluster(
  clusterState: ClusterState,
  queues: readonly PlannedQueue[],
  target: Target,
  after: Policies,
): readonly Evaluated[] {
  const quorum = queues.filter((each) => each.arguments['x-queue-type'] === 'quorum').length;
  return [
    ...disk(queues, target),
    ...evaluateReturns(clusterState, queues, after),
    ...ofMessages(clusterState, queues, target),
    ...(quorum > MANY_QUEUES
      ? [
          matter(
            'queues',
            difference(
              'many-queues',
              `${quorum} quorum queues need much memory and many files`,
              'keep the less important queues classic',
            ),
          ),
        ]
      : []),
    ...(target.way === 'blue-green' ? ofNewCluster(clusterState, target) : []),
  ];
}

/** Each node may hold a replica of each queue, first in its write-ahead log and then in segments. In place, there is a third copy. */
function disk(queues: readonly PlannedQueue[], { way, disks }: Target): readonly Evaluated[] {
  const moved = queues.filter(({ converts }) => converts || way === 'blue-green');
  const need =
    sum(moved, ({ queue }) => queue.bytes + queue.messages * OVERHEAD) * (way === 'in-place' ? 3 : 2);
  const short = disks.filter(({ free, limit }) => free - limit < need);
  if (short.length === 0) return [];
  const have = short.map(({ node, free, limit }) => `${node} has ${formatSize(Math.max(0, free - limit))}`);
  const reason = `the backlog needs up to ${formatSize(need)} on each node; above its disk limit, ${have.join(', ')}`;
  return [
    matter('disk', blocker('disk', reason, 'free or add disk space, or let consumers reduce the backlog')),
  ];
}

/** Differences that depend on what clients put into their messages, which no cluster state shows. */
function ofMessages(
  clusterState: ClusterState,
  queues: readonly PlannedQueue[],
  target: Target,
): readonly Evaluated[] {
  const isNewOn4 = isMoveTo4(clusterState, target);
  const about = (remark: Remark, concerns: (planned: PlannedQueue) => boolean) => {
    const ids = idsOf(queues.filter(concerns));
    const reason = `${remark.reason}: ${few(ids)}`;
    return ids.length > 0 ? [matter(remark.rule, { ...remark, reason, queues: ids })] : [];
  };
  return [
    ...about(
      difference(
        'priority',
        'from 4.0 on, quorum queues deliver messages with a high priority first, and a full queue drops them first; these queues ignore that property now',
        `if publishers set it and the order matters, ${KEEP}`,
      ),
      ({ queue, converts }) =>
        (converts && !('x-max-priority' in queue.arguments)) || (isNewOn4 && queue.type === 'quorum'),
    ),
    ...about(
      difference(
        'x-death',
        'RabbitMQ 4 does not increment the count in the header x-death of a message that a client has published again, so a retry limit that reads it is never reached; these queues dead-letter',
        'make such clients keep the count in a custom header (Spring AMQP does from 3.2 on)',
      ),
      ({ queue }) => isNewOn4 && settingOf(queue, 'dead-letter-exchange', clusterState) !== undefined,
    ),
    ...about(
      difference(
        'stream-properties',
        'streams of RabbitMQ 4 return different properties, such as a delivery_mode where the publisher set none',
        'if their consumers read properties, try them on the new version',
      ),
      ({ queue }) => isNewOn4 && queue.type === 'stream',
    ),
    ...about(
      difference(
        'cc',
        'a dead letter that gets another routing key keeps its header CC, so a client that publishes it again with its headers makes copies; these queues set a dead-letter routing key',
        'let such clients remove that header',
      ),
      ({ queue }) => isNewOn4 && settingOf(queue, 'dead-letter-routing-key', clusterState) !== undefined,
    ),
  ];
}

function ofNewCluster(clusterState: ClusterState, target: Target): readonly Evaluated[] {
  const missing = clusterState.plugins.enabled.filter(
    (name) => !(target.plugins?.available.includes(name) ?? true),
  );
  const unswitched = (clusterState.listeners ?? []).filter(
    (name) => !SWITCHED_OR_NO_CLIENTS.test(name) && !target.services?.includes(name),
  );
  const mayRetain = clusterState.listeners?.includes('mqtt') && !unswitched.includes('mqtt');
  return [
    ...(target.maxMessageSize < clusterState.maxMessageSize
      ? [
          matter(
            'message-size',
            difference(
              'message-size',
              `publishers can send messages of ${formatSize(target.maxMessageSize)} at most, instead of ${formatSize(clusterState.maxMessageSize)}`,
              `add max_message_size: ${clusterState.maxMessageSize} to rabbit_config_settings of the new brokers`,
            ),
          ),
        ]
      : []),
    ...(target.shortestPause
      ? [
          matter(
            'order',
            difference('order', 'new messages overtake the backlog', 'leave out --shortest-pause'),
          ),
        ]
      : []),
    ...missing.map((name) =>
      matter(
        name,
        blocker('plugin', 'the new brokers do not have this plugin', 'install it there, or disable it'),
      ),
    ),
    ...(unswitched.length > 0
      ? [
          matter(
            'listeners',
            blocker(
              'listeners',
              `the old brokers listen for ${unswitched.join(', ')}, which the proxies do not switch: a client that connects later would publish to the old cluster; retained messages of MQTT do not move`,
              'disable the plugins that nobody uses; if you accept this, stop their clients before the run, and give them the addresses of the new brokers',
            ),
          ),
        ]
      : []),
    ...(mayRetain
      ? [
          matter(
            'retained',
            blocker(
              'retained',
              'retained messages of MQTT do not move',
              'accept this, and publish them again afterwards',
            ),
          ),
        ]
      : []),
    ...clusterState.links.map((link) => ofLink(link, clusterState, target)),
  ];
}

function ofLink(
  { vhost, component, name, isUnverified }: ClusterState['links'][number],
  clusterState: ClusterState,
  target: Target,
): Evaluated {
  const link = blocker(
    'link',
    `this ${component} runs inside the old cluster, and its addresses may refer to that cluster`,
    'remove it now and set it again afterwards; if you accept this, it runs there until the switch, and then on the new cluster',
  );
  const tls = 'unverified_tls';
  const mayFail = isUnverified && isRejected(tls, target) && !isRejected(tls, clusterState);
  const remarks = mayFail ? [link, blocker(tls, rejectionOf(tls, target), remedyOf(tls))] : [link];
  return { kind: 'cluster', vhost, name, remarks };
}
