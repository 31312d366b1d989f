import { few } from '../domain/few.ts';
import { can } from '../domain/rabbitmq/capabilities.ts';
import { brokerReader } from '../domain/rabbitmq/erlang/reader.ts';
import type { Named } from '../domain/rabbitmq/facts/entities.ts';
import { queueTitle } from '../domain/rabbitmq/facts/health.ts';
import { UNREACHABLE_LIMIT } from '../domain/rabbitmq/rules/delivery-limit.ts';
import { expiresWhileInUse, NO_RENEWAL } from '../domain/rabbitmq/rules/expiry.ts';
import { DROPPING, droppingRemedy } from '../domain/rabbitmq/rules/promise.ts';
import type { Vars } from '../domain/settings/rabbitmq/policy.ts';
import { isMqttSession } from './mqtt.ts';

/** What only the status needs from one running broker. */
export interface Details {
  /** The nodes that went down in maintenance mode. */
  readonly drained: readonly string[];
  /** The quorum queues with a delivery limit and no dead-letter exchange. */
  readonly dropping?: readonly Named[];
  /** The quorum queues with a negative delivery limit. */
  readonly unlimited?: readonly Named[];
  /** The quorum queues with an expiry. Their number of consumers is null if their leader is down. */
  readonly expiring: readonly (Named & { readonly consumers: number | null })[];
  readonly stranded?: readonly Stranded[];
  /** The queues with a backlog of dead letters that no target has confirmed. */
  readonly waiting?: readonly Named[];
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

export function droppingNotes(details: Details | undefined, vars: Partial<Vars> = {}): readonly string[] {
  const names = (details?.dropping ?? []).map(queueTitle);
  if (names.length === 0) return [];
  return [
    `queues with a delivery limit and no dead-letter exchange: ${few(names)}; ${DROPPING.why}: ${droppingRemedy(vars)}`,
  ];
}

/** @param versions those of all brokers, because each of them may lead such a queue */
export function unlimitedNotes(
  details: Details | undefined,
  versions: readonly string[],
  vars: Partial<Vars> = {},
): readonly string[] {
  const names = (details?.unlimited ?? []).map(queueTitle);
  const version = versions.find((each) => can(each, 'reappliesNoLimit'));
  if (names.length === 0 || version === undefined) return [];
  const variable = vars.ha_policy_unlimited_workaround ? '' : 'ha_policy_unlimited_workaround: true, or ';
  return [
    `on RabbitMQ ${version}, quorum queues with delivery-limit -1 never expire, and write to disk every 5 s: ${few(names)}; set ${variable}${UNREACHABLE_LIMIT} instead of -1 in their own policy, and run site.ts. Requeued messages then return to the front of their queue`,
  ];
}

/** Delay queues, and other quorum queues that the broker deletes although publishers use them. */
export function expiryNotes(details: Details | undefined): readonly string[] {
  const names = (details?.expiring ?? [])
    .filter((queue) => queue.consumers !== null && expiresWhileInUse(queue) && !isMqttSession(queue))
    .map(queueTitle);
  if (names.length === 0) return [];
  return [
    `delay queues and other expiring quorum queues without consumers can lose confirmed messages: ${few(names)}; ${NO_RENEWAL}, so the broker deletes the queue with its messages. Declare them without x-expires. If a framework sets it, use a virtual host with default_queue_type: classic in rabbit_entities_vhosts`,
  ];
}

/** With at-least-once dead-lettering, a few undeliverable dead letters hold up all others of their queue. */
export function waitingNotes(details: Details | undefined): readonly string[] {
  const names = (details?.waiting ?? []).map(queueTitle);
  if (names.length === 0) return [];
  return [
    `dead letters are accumulating in ${few(names)}: check that their dead-letter exchange exists, and routes each of them to a running queue that is not full`,
  ];
}
