import type { Parked } from '../domain/rabbitmq/dead-letters/parked.ts';
import type { Named } from '../domain/rabbitmq/entities/entities.ts';
import { brokerReader } from '../domain/rabbitmq/erlang/reader.ts';
import type { SpecialQueue } from '../domain/rabbitmq/policies/protection.ts';

/** What only the status needs from one running broker. */
export interface Details {
  /** The nodes that went down in maintenance mode. */
  readonly drained: readonly string[];
  /** The quorum queues with a delivery limit and no dead-letter exchange. */
  readonly dropping?: readonly Named[];
  /** The quorum queues with a negative delivery limit. */
  readonly unlimited?: readonly Named[];
  readonly expiring: readonly Expiring[];
  readonly special?: readonly SpecialQueue[];
  readonly parked?: readonly Parked[];
  readonly stranded?: readonly Stranded[];
  /** The queues with a backlog of dead letters that no target has confirmed. */
  readonly waiting?: readonly Named[];
}

/** A quorum queue with an expiry. */
interface Expiring extends Named {
  /** Null if its leader is down. */
  readonly consumers: number | null;
  readonly messages: number;
  /** Whether it passes its messages on after a TTL. */
  readonly isDelay: boolean;
  /** Whether the watchdog keeps it from expiring while it is in use. */
  readonly isRenewed: boolean;
}

/** An unreplicated classic queue whose node is down, and to which exchanges still route. */
export interface Stranded extends Named {
  readonly node: string;
  readonly durable: boolean;
  readonly exchanges: readonly string[];
}

/** Undefined if the broker does not run or answer. */
export const askDetails = brokerReader<[], Details>('status_details:read', {
  name: 'drained nodes and expiring queues',
  fresh: true,
})();
