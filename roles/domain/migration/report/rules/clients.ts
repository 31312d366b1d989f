import { blocker, difference, KEEP, type Remark, since, type Target } from '../model.ts';

interface Connection {
  readonly protocol: string;
  readonly target: Target;
}

/** The consumers of one client that have an argument. */
interface Consumers {
  /** Their queues that become quorum queues, for a sentence; empty without any. */
  readonly converted: string;
  readonly target: Target;
}

/** Whether the proxies have a port for a protocol, and so switch its clients. */
export function isOffered(protocol: string, services: Target['services']): boolean {
  return protocol.startsWith('AMQP') || (services?.includes(protocol.toLowerCase()) ?? false);
}

export function notSwitched({ protocol, target }: Connection): Remark | undefined {
  if (target.way !== 'blue-green') return undefined;
  if (isOffered(protocol, target.services))
    return protocol === 'stream' ? untried({ protocol, target }) : undefined;
  return blocker(
    'protocol',
    `it speaks ${protocol}, and the proxies have no port for that, so it would return to the old cluster`,
    'stop it before the migration, and start it afterwards with the addresses of the new brokers',
  );
}

export function reconnects({ protocol, target }: Connection): Remark | undefined {
  if (target.way !== 'in-place') return undefined;
  return difference(
    'protocol',
    `it speaks ${protocol}, and its login is rejected during the pause`,
    'configure the client to retry a rejected login and to resend messages that the broker has not acknowledged',
  );
}

export function untried({ protocol }: Connection): Remark {
  return blocker(
    'protocol',
    `it speaks ${protocol}, and ts-play does not know whether such a client works as before`,
    'stop it during the migration, or try it on a test cluster and accept this',
  );
}

export function untriedInPlace(connection: Connection): Remark | undefined {
  return connection.target.way === 'in-place' ? untried(connection) : undefined;
}

/** A shovel, a federation link or another plugin. */
export function insideBroker({ target }: Connection): Remark {
  return target.way === 'blue-green'
    ? blocker(
        'protocol',
        'it runs inside an old broker, as a static shovel does, and would keep running there',
        'remove it from the configuration of the old brokers, and add it to the configuration of the new brokers afterwards',
      )
    : difference(
        'protocol',
        'it runs inside a broker, and is kept out only while the queues are replaced, so its messages may overtake the backlog',
        'if the order matters, stop it during the migration',
      );
}

export function consumerPriority({ converted }: Consumers): Remark | undefined {
  if (converted === '') return undefined;
  return difference(
    'consumer-priority',
    `it consumes from ${converted} with x-priority; from 4.0 on, that also chooses the single active consumer of a quorum queue`,
    `if the queue has x-single-active-consumer and the first consumer must stay active, ${KEEP}`,
  );
}

export function cancelOnFailover({ converted, target }: Consumers): Remark | undefined {
  if (converted === '' || since(target, '4.0')) return undefined;
  return blocker(
    'cancel-on-failover',
    `it consumes from ${converted} with x-cancel-on-ha-failover, which quorum queues of ${target.version} reject`,
    `remove that argument, or ${KEEP}`,
  );
}

export function streamOffset(): Remark {
  return difference(
    'stream-offset',
    'it reads a stream from an offset, and the offsets on the new cluster begin at 0',
    'reset the offsets that it has stored',
  );
}
