import { few } from '../../few.ts';
import { rejectedArgument } from '../../rabbitmq/versions/rejections.ts';
import { MAX_NAME } from '../move/names.ts';
import type { ClusterState, ObservedQueue } from './cluster-state.ts';
import { blocker, idOfQueue, type PlannedQueue, type Remark, type Target } from './model.ts';
import { settingOf } from './settings.ts';

/** Arguments that a quorum queue refuses or does not know. */
const CLASSIC_ONLY = /^x-(max-priority|queue-mode|queue-master-locator|queue-version|ha-policy(-params)?)$/;
const STAYS = 'if you accept this, the queue stays classic';

/** Whether it holds messages back for a time, and goes away when its publishers no longer declare it, as with Symfony and Laravel. */
export function isDelayQueue({ type, arguments: own }: ObservedQueue): boolean {
  const outlivesMessages = Number(own['x-message-ttl']) <= Number(own['x-expires']);
  return type === 'classic' && outlivesMessages && 'x-dead-letter-exchange' in own;
}

/** Why a classic queue can't be a quorum queue; undefined if it can. */
export function whyClassic(queue: ObservedQueue): string | undefined {
  if (queue.exclusive) return 'it is exclusive: it ends with its connection, and so do its messages';
  if (queue.autoDelete) return 'it is auto-delete: it ends with its last consumer, and so do its messages';
  if (!queue.durable) return 'it is not durable';
  if (queue.name.startsWith('amq.')) return 'the broker has named it';
  if (isDelayQueue(queue)) return 'it is a delay queue: declaring it again must renew its expiry';
  const isOfPlugin = queue.name.startsWith('mqtt-subscription-') || 'x-internal-purpose' in queue.arguments;
  return isOfPlugin ? 'a plugin declares it' : undefined;
}

/** A queue as it will be, with the blockers that keep it classic if they are accepted. */
export type Decided = PlannedQueue & { readonly obstacles: readonly Remark[] };

/**
 * Decides which queues become quorum queues. It reads only definitions, because the pause decides again, without counts and clients.
 * @param isWanted false for the queues that the operator leaves as they are
 */
export function decide(
  clusterState: ClusterState,
  target: Target,
  isWanted: (queue: ObservedQueue) => boolean,
): readonly Decided[] {
  const isCandidate = (queue: ObservedQueue) =>
    queue.type === 'classic' && whyClassic(queue) === undefined && isWanted(queue);
  const rejectsToDlx = (queue: ObservedQueue) =>
    settingOf(queue, 'overflow', clusterState) === 'reject-publish-dlx';
  const byProcess = Map.groupBy(
    clusterState.queues.filter(
      (queue) => queue.type === 'quorum' || (isCandidate(queue) && !rejectsToDlx(queue)),
    ),
    processOf,
  );
  return clusterState.queues.map((queue) => {
    if (!isCandidate(queue)) return plan(queue, false, [], target);
    const obstacles = rejectsToDlx(queue) ? [overflow] : ofName(queue, byProcess.get(processOf(queue)) ?? []);
    return plan(queue, obstacles.length === 0, obstacles, target);
  });
}

function plan(
  queue: ObservedQueue,
  converts: boolean,
  obstacles: readonly Remark[],
  target: Target,
): Decided {
  const isRefused = (key: string) =>
    converts ? CLASSIC_ONLY.test(key) : rejectedArgument(key, queue.arguments[key], target) !== undefined;
  const dropped = Object.keys(queue.arguments).filter(isRefused);
  const kept = Object.entries(queue.arguments).filter(([key]) => !dropped.includes(key));
  const table = { ...Object.fromEntries(kept), 'x-queue-type': converts ? 'quorum' : queue.type };
  return { queue, converts, dropped, arguments: table, obstacles };
}

const overflow = blocker(
  'overflow',
  'it has the overflow reject-publish-dlx; a quorum queue would drop its oldest messages instead',
  `change it to reject-publish; ${STAYS}`,
);

/** The name of a quorum queue's process, which must be unique in the cluster. */
const processOf = ({ vhost, name }: ObservedQueue) => `${vhost === '/' ? '%2F' : vhost}_${name}`;

function ofName(queue: ObservedQueue, namesakes: readonly ObservedQueue[]): readonly Remark[] {
  if (Buffer.byteLength(processOf(queue)) > MAX_NAME) {
    const reason = `the queue name and the virtual host name are too long for a quorum queue: ${MAX_NAME - 1} bytes together`;
    return [blocker('name', reason, `give it a shorter name; ${STAYS}`)];
  }
  const others = namesakes.flatMap((each) => (each === queue ? [] : idOfQueue(each)));
  if (others.length === 0) return [];
  const reason = `as a quorum queue it would have the same internal name as ${few(others)}, ${processOf(queue)}, and the broker can run only one of them`;
  return [blocker('name', reason, `keep one of them classic with --classic NAME, or rename it; ${STAYS}`)];
}
