import { few } from '../../few.ts';
import { isRejected, REJECTIONS, rejectionOf, remedyOf } from '../../rabbitmq/versions/rejections.ts';
import type { ClusterState, ObservedClient, ObservedConsumer } from './cluster-state.ts';
import { KNOWN, remarksOf } from './known.ts';
import {
  blocker,
  difference,
  type Evaluated,
  KEEP,
  keyOf,
  type PlannedQueue,
  type Remark,
  type Target,
} from './model.ts';
import { isOffered } from './rules/clients.ts';

/** The smallest frame_max that RabbitMQ takes from 4.1 on. */
const FRAME_MIN = 8192;

const AMQP = 'AMQP 0-9-1';
/** How oslo.messaging names its connections: program, process id and a UUID. */
const OSLO = /^.+:\d+:[0-9a-f]{8}-[0-9a-f-]{27}$/;
const givesUp = blocker(
  'refused-login',
  'oslo.messaging does not retry a rejected login, so it drops notifications and fails calls during the pause',
  'stop its services during the migration, or use blue-green.ts',
);

/** The connections with the same name, or else the same user, are one client: their ports change with each reconnect. */
export function evaluateClients(
  { clients: connections, links }: Pick<ClusterState, 'clients' | 'links'>,
  queues: readonly PlannedQueue[],
  target: Target,
): readonly Evaluated[] {
  const planned = new Map(queues.map((each) => [keyOf(each.queue.vhost, each.queue.name), each]));
  const clients = new Map<string, { vhost: string; name: string; own: ObservedClient[] }>();
  for (const each of connections) {
    // On a new cluster, the link itself is the blocker.
    if (target.way === 'blue-green' && isOfLink(each, links)) continue;
    const { vhost } = each;
    const name = each.label || each.user;
    const client = clients.get(keyOf(vhost, name)) ?? { vhost, name, own: [] };
    client.own.push(each);
    clients.set(keyOf(vhost, name), client);
  }
  return [...clients.values()].map(({ vhost, name, own }) => {
    const consumers = own
      .flatMap((each) => each.consumers)
      .flatMap((consumer) => {
        const converts = planned.get(keyOf(vhost, consumer.queue))?.converts ?? false;
        return converts || target.way === 'blue-green' ? { ...consumer, converts } : [];
      });
    const isTouched =
      target.way === 'blue-green' || queues.some(({ queue, converts }) => converts && queue.vhost === vhost);
    const protocols = isTouched ? own.map(({ protocol = AMQP }) => protocol) : [];
    const remarks = [
      ...ofConsumers(consumers, target),
      ...ofArguments(consumers, target),
      ...ofConnections(own, target),
      ...(isTouched && target.way === 'in-place' && OSLO.test(name) ? [givesUp] : []),
      ...[...new Set(protocols)].flatMap((protocol) =>
        remarksOf(KNOWN.protocol, 'the protocol', [protocol], { protocol, target }),
      ),
    ];
    return { kind: 'client', vhost, name, remarks };
  });
}

type Consumer = ObservedConsumer & { readonly converts: boolean };

const distinct = (names: readonly string[]) => few([...new Set(names)].sort());

function isOfLink({ protocol, label }: ObservedClient, links: ClusterState['links']): boolean {
  const isNamed = (name: string) => label === `Shovel ${name}` || label?.includes(`(upstream: ${name},`);
  return protocol === 'Direct' && links.some(({ name }) => isNamed(name));
}

function ofConsumers(consumers: readonly Consumer[], target: Target): readonly Remark[] {
  const hasGlobalQos = !isRejected('global_qos', target);
  const queuesOf = (chosen: (consumer: Consumer) => boolean) =>
    distinct(consumers.filter(chosen).map(({ queue }) => queue));
  const global = queuesOf(({ globalQos, converts }) => globalQos && (converts || !hasGlobalQos));
  const exclusive = queuesOf((each) => each.exclusive && each.converts);
  const perConsumer = REJECTIONS.global_qos.remedy;
  const qos = hasGlobalQos
    ? blocker(
        'global-qos',
        `it consumes from ${global} with global QoS; a quorum queue closes such a connection with error 540`,
        `${perConsumer}, or ${KEEP}`,
      )
    : difference(
        'global-qos',
        `its global QoS on ${global} becomes a fixed prefetch count for each consumer; a client that raises it while it consumes stalls, as Celery does with tasks that have a countdown`,
        `${perConsumer}; or add deprecated_features.permit.global_qos: "true" to rabbit_config_settings, and ${KEEP}`,
      );
  return [
    ...(global === '' ? [] : [qos]),
    ...(exclusive === ''
      ? []
      : [
          blocker(
            'exclusive-consumer',
            `it is the exclusive consumer of ${exclusive}; a quorum queue admits further consumers`,
            `declare the queue with x-single-active-consumer, or ${KEEP}`,
          ),
        ]),
  ];
}

function ofArguments(consumers: readonly Consumer[], target: Target): readonly Remark[] {
  const names = new Set(consumers.flatMap((each) => Object.keys(each.arguments ?? {})));
  return [...names].flatMap((name) => {
    const own = consumers.filter((each) => Object.hasOwn(each.arguments ?? {}, name));
    const converted = distinct(own.flatMap(({ queue, converts }) => (converts ? queue : [])));
    return remarksOf(KNOWN.consumerArgument, 'the consumer argument', [name], { converted, target });
  });
}

function ofConnections(own: readonly ObservedClient[], target: Target): readonly Remark[] {
  const small = own.find(({ frameMax }) => frameMax > 0 && frameMax < FRAME_MIN);
  const direct = own
    .flatMap(({ peer, protocol = AMQP }) => (isOffered(protocol, target.services) ? peer : []))
    .filter((peer) => !(target.proxies?.includes(peer) ?? true));
  const frames = isRejected('frame_max', target) ? blocker : difference;
  const addresses = 'amqp_address_v1';
  const losesAddresses =
    target.way === 'blue-green' &&
    isRejected(addresses, target) &&
    own.some(({ protocol }) => protocol === 'AMQP 1.0');
  return [
    ...(losesAddresses ? [blocker(addresses, rejectionOf(addresses, target), remedyOf(addresses))] : []),
    ...(small === undefined
      ? []
      : [
          frames(
            'frame-max',
            `it has a frame_max of ${small.frameMax}${small.product ? ` (${small.product})` : ''}; from 4.1 on, RabbitMQ rejects less than ${FRAME_MIN}`,
            remedyOf('frame_max'),
          ),
        ]),
    ...(direct.length === 0
      ? []
      : [
          blocker(
            'past-proxies',
            `it connects from ${distinct(direct)} to a broker, not to a proxy, so it would return to the old cluster`,
            'give it the address of the proxies; if you accept this, stop it before the switch: the run does not end while it is connected',
          ),
        ]),
  ];
}
