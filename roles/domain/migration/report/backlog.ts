import { formatSize } from '../../../../lib/index.ts';
import { few } from '../../few.ts';
import type { ClusterState, ObservedQueue } from './cluster-state.ts';
import { blocker, difference, type Remark, since, type Target } from './model.ts';
import { settingOf } from './settings.ts';

/** What happens to the messages that wait in a queue. */
export function ofBacklog(
  queue: ObservedQueue,
  clusterState: ClusterState,
  target: Target,
): readonly Remark[] {
  const setting = (key: string) => settingOf(queue, key, clusterState);
  if (queue.type === 'stream' || queue.name.startsWith('amq.')) {
    const why = queue.type === 'stream' ? 'the offsets of a stream' : 'a name that the broker has chosen';
    const remedy = 'let its consumers finish; if you accept this, its messages stay on the old cluster';
    return [blocker('unmovable', `it has messages, and ${why} cannot move to another cluster`, remedy)];
  }
  // The part of its limit that the backlog takes; 0 without a limit.
  const share = Math.max(
    queue.messages / Number(setting('max-length') ?? Infinity),
    queue.bytes / Number(setting('max-length-bytes') ?? Infinity) || 0,
  );
  return [
    ...tooLarge(queue, clusterState, target),
    ...(share > 1
      ? [
          blocker(
            'limit',
            'with its unacknowledged messages it exceeds its length limit, so some would be dropped or rejected',
            'raise the limit, or let consumers catch up',
          ),
        ]
      : []),
    difference(
      'exchange',
      'its moved messages keep their routing key, but consumers see the exchange ts-play.moved.QUEUE, which leads only to this queue',
      'if consumers read the exchange, let them empty the queue first',
    ),
    ...ofReplies(queue, clusterState),
    ...(setting('message-ttl') === undefined
      ? []
      : [difference('ttl', 'the TTL of its moved messages starts again', 'let consumers empty it first')]),
    ...(setting('dead-letter-exchange') === undefined
      ? []
      : [
          difference(
            'x-death',
            'the counts in the header x-death of its moved messages start again, so that they may be retried more often',
            'let consumers empty it first',
          ),
        ]),
    ...(target.shortestPause && share > 0
      ? [
          (share >= 0.5 ? blocker : difference)(
            'limit',
            'its backlog and new messages together may exceed its length limit, and the broker would drop some',
            'omit --shortest-pause, or raise the limit',
          ),
        ]
      : []),
  ];
}

/** Celery publishes a retry to the exchange of the delivery. */
function ofReplies(
  { vhost, barredReaders = [] }: ObservedQueue,
  { exchanges }: ClusterState,
): readonly Remark[] {
  if (barredReaders.length === 0) return [];
  const hasCelery = exchanges.some((each) => each.vhost === vhost && each.name.includes('celery'));
  return [
    (hasCelery ? blocker : difference)(
      'reply',
      `${few(barredReaders)} may not publish to the exchange of its moved messages, as Celery does for a retry`,
      'add |^ts-play[.]moved[.] to their write pattern, or let consumers empty the queue first',
    ),
  ];
}

/** What the message store adds to a body at most, for properties and framing. */
const ENVELOPE = 131_072;

function tooLarge(
  queue: ObservedQueue,
  clusterState: ClusterState,
  { maxMessageSize: limit }: Target,
): readonly Remark[] {
  if (queue.bytes <= limit || limit >= clusterState.maxMessageSize) return [];
  const transient = queue.bytes - queue.persistentBytes;
  const average = Math.max(
    queue.bytes / queue.messages,
    transient / Math.max(1, queue.messages - queue.persistentMessages),
  );
  const stored = clusterState.vhosts.find(({ name }) => name === queue.vhost)?.largest ?? 0;
  const remedy = `let consumers take it, or add max_message_size: ${clusterState.maxMessageSize} to rabbit_config_settings of the new brokers`;
  const over = `the new cluster accepts at most ${formatSize(limit)}`;
  if (average > limit)
    return [blocker('message-size', `it has a message of ${formatSize(average)} or more; ${over}`, remedy)];
  if (queue.type === 'classic' && stored > limit && queue.bytes + ENVELOPE >= stored)
    return [
      blocker(
        'message-size',
        `its virtual host has a message of ${formatSize(stored)}, which may be in it; ${over}`,
        remedy,
      ),
    ];
  // Only the store of classic queues has an index with sizes.
  if (queue.type === 'classic' && transient <= limit) return [];
  const unknown = `the sizes of its messages are unknown; ${over}, and a larger one`;
  // From 4.4.1, a shovel drops a message that its destination finds too large.
  return since(clusterState, '4.4.1')
    ? [blocker('message-size', `${unknown} would be dropped`, remedy)]
    : [difference('message-size', `${unknown} stops the move`, remedy)];
}
