import { sh } from '../../../../lib/index.ts';
import { few } from '../../few.ts';
import { queueType } from '../../rabbitmq/entities/entities.ts';
import type { ClusterState, ObservedQueue } from './cluster-state.ts';
import { blocker, difference, idOf, type PlannedQueue, type Remark, type Target } from './model.ts';
import { settingOf } from './settings.ts';

/** Exchanges that stay when the queues and workers of their application are gone. */
const SIGNS = { symfony: /^delays$/, celery: /^(celeryev|(reply\.)?celery\.pidbox)$/ };
const NOT_RENEWED =
  'declaring a quorum queue again does not renew its x-expires, so the broker deletes it with its messages';

/** What becomes of the queues that clients declare later in a virtual host. */
export interface Outlook {
  readonly vhost: string;
  /** Its default queue type afterwards. */
  readonly type: string;
  readonly remarks: readonly Remark[];
  /** For each of its delay queues. */
  readonly ofDelayQueues: readonly Remark[];
}

/** Whether a declaration of this classic queue without a type gets the default type of its virtual host. */
function isDeclaredByDefault({ type, durable, exclusive, autoDelete, name }: ObservedQueue): boolean {
  return type === 'classic' && durable && !exclusive && !autoDelete && !name.startsWith('amq.');
}

/**
 * @param queues those of the virtual host
 * @param isClassic the operator keeps all of it classic
 */
export function outlookOf(
  { name: vhost, defaultType }: ClusterState['vhosts'][number],
  queues: readonly PlannedQueue[],
  clusterState: ClusterState,
  target: Target,
  isClassic: boolean,
): Outlook {
  const before = queueType(defaultType ?? 'classic').replace('undefined', 'classic');
  const staying = queues.filter(({ queue, converts }) => !converts && isDeclaredByDefault(queue));
  const isKept = target.keptDefaultTypes?.includes(vhost) ?? false;
  const kept = before === 'stream' || isKept || isClassic ? before : 'quorum';
  const type = staying.length > 0 && before !== 'stream' ? 'classic' : kept;
  // site.ts makes the default `quorum` as soon as no durable classic queue is left.
  const lasts = staying.some(({ queue }) => settingOf(queue, 'expires', clusterState) === undefined);
  const turnsQuorum = before === 'classic' && !isKept && !lasts;
  const has = (sign: RegExp) =>
    clusterState.exchanges.some((each) => each.vhost === vhost && sign.test(each.name));
  const whole = sh`--classic ${idOf({ kind: 'vhost', name: vhost })}`;
  const remedy =
    'set ha_policy_default_queue_type: keep for the brokers: new queues without a type are then classic and unreplicated';
  const delays = (what: string) =>
    turnsQuorum ? [blocker('default-type', `${what} would be quorum queues; ${NOT_RENEWED}`, remedy)] : [];
  const idle = queues
    .filter(({ queue, converts }) => converts && !queue.consumers)
    .map(({ queue }) => queue.name);
  const celery = blocker(
    'celery',
    `it has the exchanges of Celery, whose workers cannot consume from a quorum queue before Celery 5.5; that concerns ${idle.length > 0 ? few(idle) : 'its new queues'}`,
    `keep the queues of Celery classic with --classic NAME and accept this for the others, or all with ${whole}; if none exists yet, ${remedy}`,
  );
  const general = difference(
    'default-type',
    `new durable queues without a type are quorum queues. That breaks delay queues, as used by Symfony and Laravel: ${NOT_RENEWED}. It also breaks new queues with x-max-priority, x-queue-mode or global QoS`,
    `if applications create such queues, ${remedy}`,
  );
  const blockers = [
    ...(has(SIGNS.symfony)
      ? delays('it has the exchange delays, as used by Symfony Messenger, whose delay queues')
      : []),
    ...(has(SIGNS.celery) && (idle.length > 0 || turnsQuorum) ? [celery] : []),
  ];
  return {
    vhost,
    type,
    remarks: blockers.length === 0 && turnsQuorum ? [general] : blockers,
    ofDelayQueues: delays('new delay queues like it'),
  };
}
