import { DEAD_LETTERS } from '../../rabbitmq/dead-letters/names.ts';
import type { ObservedQueue } from './cluster-state.ts';
import { since, type Target } from './model.ts';

/** The settings that decide what happens to messages. Each is a key of a policy, and most are also an argument `x-KEY`. */
export const BEHAVIOUR: readonly string[] = [
  ...['message-ttl', 'expires', 'max-length', 'max-length-bytes', 'overflow', 'max-age', 'consumer-timeout'],
  ...['dead-letter-exchange', 'dead-letter-routing-key', 'federation-upstream', 'federation-upstream-set'],
];

type Broker = Pick<Target, 'version'>;

/** Which value the broker takes if a queue has both an argument and a policy. */
function winner(key: string, type: string, broker: Broker): 'lower' | 'argument' | 'policy' {
  if (type === 'quorum' && (key === 'overflow' || (key === 'expires' && !since(broker, '4.0'))))
    return 'policy';
  if (type === 'stream') return 'policy';
  return /^(dead-letter-|overflow$)/.test(key) ? 'argument' : 'lower';
}

/** The value that is in force for a queue on this broker, by argument or by policy. */
export function settingOf(
  queue: Pick<ObservedQueue, 'type' | 'arguments' | 'effective'>,
  key: string,
  broker: Broker,
): unknown {
  const argument = queue.arguments[`x-${key}`];
  // The way to the parking queue changes nothing for an application.
  const policy = queue.effective[key] === DEAD_LETTERS ? undefined : queue.effective[key];
  if (argument === undefined || policy === undefined)
    return argument ?? policy ?? (key === 'overflow' ? 'drop-head' : undefined);
  const lower = Number(argument) < Number(policy) ? argument : policy;
  return { lower, argument, policy }[winner(key, queue.type, broker)];
}
