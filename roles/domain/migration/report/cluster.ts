import { few } from '../../few.ts';
import {
  blocker,
  difference,
  idOf,
  type PlannedQueue,
  type Remark,
  type Subject,
  size,
  sum,
  type Target,
} from './model.ts';
import { effectiveAfter, type Policies } from './policies.ts';
import { settingOf, since } from './queues.ts';
import type { Survey } from './survey.ts';

/** Bytes that a quorum queue stores for each message besides its body. */
const OVERHEAD = 300;
/** RabbitMQ advises a review of the design above this number of quorum queues. */
const MANY_QUEUES = 5000;
/** The default of RabbitMQ 4. */
const DELIVERY_LIMIT = 20;

type Matter = Subject & { readonly remarks: readonly Remark[] };

const matter = (name: string, remark: Remark): Matter => ({ kind: 'cluster', name, remarks: [remark] });

/** What concerns no single queue or client. */
export function judgeCluster(
  survey: Survey,
  queues: readonly PlannedQueue[],
  target: Target,
  after: Policies,
): readonly Matter[] {
  const quorum = queues.filter((each) => each.arguments['x-queue-type'] === 'quorum').length;
  return [
    ...disk(queues, target),
    ...deliveryLimit(survey, queues, target, after),
    ...(quorum > MANY_QUEUES
      ? [
          matter(
            'queues',
            difference(
              'many-queues',
              `${quorum} quorum queues need much memory and many files`,
              'keep the less important ones classic',
            ),
          ),
        ]
      : []),
    ...(target.way === 'blue-green' ? ofNewCluster(survey, target) : []),
  ];
}

/** Each node may hold a replica of each queue, first in its write-ahead log and then in segments. In place, there is a third copy. */
function disk(queues: readonly PlannedQueue[], { way, disks }: Target): readonly Matter[] {
  const moved = queues.filter(({ converts }) => converts || way === 'blue-green');
  const need =
    sum(moved, ({ queue }) => queue.bytes + queue.messages * OVERHEAD) * (way === 'in-place' ? 3 : 2);
  const short = disks.filter(({ free, limit }) => free - limit < need);
  if (short.length === 0) return [];
  const have = short.map(({ node, free, limit }) => `${node} has ${size(Math.max(0, free - limit))}`);
  const reason = `the backlog needs up to ${size(need)} on each node; above its disk limit, ${have.join(', ')}`;
  return [
    matter('disk', blocker('disk', reason, 'free or add disk space, or let consumers reduce the backlog')),
  ];
}

function deliveryLimit(
  survey: Survey,
  queues: readonly PlannedQueue[],
  target: Target,
  after: Policies,
): readonly Matter[] {
  const limited = queues.filter(({ queue, converts }) => {
    const isNew = converts || (queue.type === 'quorum' && !since(survey, '4.0'));
    if (!isNew || (!converts && settingOf(queue, 'delivery-limit') !== undefined)) return false;
    return effectiveAfter(queue, 'quorum', after).some(
      ({ definition }) =>
        Number(definition['delivery-limit'] ?? (since(target, '4.0') ? DELIVERY_LIMIT : -1)) >= 0,
    );
  });
  if (limited.length === 0) return [];
  const dropping = limited
    .filter(({ queue }) => settingOf(queue, 'dead-letter-exchange') === undefined)
    .map(({ queue }) => idOf({ kind: 'queue', ...queue }));
  const drops =
    dropping.length > 0 ? `; these have no dead-letter exchange, and drop it: ${few(dropping)}` : '';
  return [
    matter(
      'delivery-limit',
      difference(
        'delivery-limit',
        `quorum queues give up a message that consumers return more often than their delivery-limit (default: ${DELIVERY_LIMIT})${drops}`,
        'give them a dead-letter exchange, or from 4.0 on a policy with delivery-limit -1 (ha_policy_delivery_limit)',
      ),
    ),
  ];
}

function ofNewCluster(survey: Survey, target: Target): readonly Matter[] {
  const missing = survey.plugins.enabled.filter(
    (name) => !(target.plugins?.available.includes(name) ?? true),
  );
  const delayed = survey.exchanges.filter(({ type }) => type === 'x-delayed-message');
  return [
    ...(target.maxMessageSize < survey.maxMessageSize
      ? [
          matter(
            'message-size',
            difference(
              'message-size',
              `publishers can send messages of ${size(target.maxMessageSize)} at most, instead of ${size(survey.maxMessageSize)}`,
              `add max_message_size: ${survey.maxMessageSize} to rabbit_config_settings of the new brokers`,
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
    ...delayed.map(({ vhost, name }) => ({
      ...matter(
        name,
        blocker(
          'delayed',
          'messages that wait in this exchange do not move',
          'stop its publishers until it is empty',
        ),
      ),
      vhost,
    })),
    ...survey.links.map(({ vhost, component, name }) => ({
      ...matter(
        name,
        blocker(
          'link',
          `this ${component} runs inside the old cluster, and its addresses may mean that cluster`,
          'remove it now and set it again afterwards; if you accept this, it runs there until the switch, and then on the new cluster',
        ),
      ),
      vhost,
    })),
  ];
}
