import { few } from '../../few.ts';
import { blocker, difference, type PlannedQueue, type Remark, type Subject, type Target } from './model.ts';
import { since } from './queues.ts';
import type { SurveyedClient, SurveyedConsumer } from './survey.ts';

/** The smallest frame_max that RabbitMQ takes from 4.1 on. */
const FRAME_MIN = 8192;

/** The connections with the same name, or else the same user, are one client: their ports change with each reconnect. */
export function judgeClients(
  connections: readonly SurveyedClient[],
  queues: readonly PlannedQueue[],
  target: Target,
): readonly (Subject & { readonly remarks: readonly Remark[] })[] {
  const converted = new Set(
    queues.flatMap(({ queue, converts }) => (converts ? key(queue.vhost, queue.name) : [])),
  );
  const clients = new Map<string, { vhost: string; name: string; own: SurveyedClient[] }>();
  for (const each of connections) {
    const { vhost } = each;
    const name = each.label || each.user;
    const client = clients.get(key(vhost, name)) ?? { vhost, name, own: [] };
    client.own.push(each);
    clients.set(key(vhost, name), client);
  }
  return [...clients.values()].map(({ vhost, name, own }) => {
    const consumers = own
      .flatMap((each) => each.consumers)
      .filter(({ queue }) => converted.has(key(vhost, queue)));
    return {
      kind: 'client',
      vhost,
      name,
      remarks: [...ofConsumers(consumers, target), ...ofConnections(own, target)],
    };
  });
}

const key = (vhost: string, name: string) => JSON.stringify([vhost, name]);
const distinct = (names: readonly string[]) => few([...new Set(names)].sort());

function ofConsumers(consumers: readonly SurveyedConsumer[], target: Target): readonly Remark[] {
  const queuesWith = (what: 'globalQos' | 'exclusive') =>
    distinct(consumers.filter((each) => each[what]).map(({ queue }) => queue));
  const [global, exclusive] = [queuesWith('globalQos'), queuesWith('exclusive')];
  const keep = 'or keep the queue classic with --classic NAME';
  const setting = since(target, '3.13')
    ? ', or add deprecated_features.permit.global_qos: "false" to rabbit_config_settings, which does that for all clients'
    : '';
  const perConsumer = 'set the prefetch count for each consumer (global=false)';
  const qos =
    (target.permitted['global_qos'] ?? !since(target, '4.3'))
      ? blocker(
          'global-qos',
          `it consumes from ${global} with global QoS; a quorum queue closes such a connection with error 540`,
          `${perConsumer}${setting}, ${keep}`,
        )
      : difference(
          'global-qos',
          `its global QoS on ${global} becomes a prefetch count for each consumer`,
          perConsumer,
        );
  return [
    ...(global === '' ? [] : [qos]),
    ...(exclusive === ''
      ? []
      : [
          blocker(
            'exclusive-consumer',
            `it is the exclusive consumer of ${exclusive}; a quorum queue admits further consumers`,
            `declare the queue with x-single-active-consumer, ${keep}`,
          ),
        ]),
  ];
}

function ofConnections(own: readonly SurveyedClient[], target: Target): readonly Remark[] {
  const small = own.find(({ frameMax }) => frameMax > 0 && frameMax < FRAME_MIN);
  const direct = own.map(({ peer }) => peer).filter((peer) => !(target.proxies?.includes(peer) ?? true));
  const frames = since(target, '4.1') ? blocker : difference;
  return [
    ...(small === undefined
      ? []
      : [
          frames(
            'frame-max',
            `it has a frame_max of ${small.frameMax}${small.product ? ` (${small.product})` : ''}; from 4.1 on, RabbitMQ refuses less than ${FRAME_MIN}`,
            'raise it in the client (amqplib: update to 0.10.7)',
          ),
        ]),
    ...(direct.length === 0
      ? []
      : [
          blocker(
            'past-proxies',
            `it connects from ${distinct(direct)} to a broker, not to a proxy, so it would return to the old cluster`,
            'give it the address of the proxies; if you accept this, stop it yourself before the switch',
          ),
        ]),
  ];
}
