import type { HostView } from '../../../../lib/index.ts';
import { copyName, type Vars as PolicyVars, policySettings } from '../../settings/rabbitmq/policy.ts';
import { varsOf } from '../../vars-of.ts';
import { dropsUnasked, OVERFLOW_CHOICE } from '../dead-letters/strategy.ts';
import type { Policy } from '../entities/entities.ts';
import { NEWEST_KNOWN } from '../versions/capabilities.ts';
import { kindsOf } from './apply-to.ts';
import { copyPriority } from './intent.ts';
import { covers } from './pattern.ts';
import { isForQuorum } from './queue-keys.ts';

type Listed = Omit<Policy, 'applyTo'> & { readonly apply_to: string; readonly mirror?: boolean | undefined };

/** Keys that only streams have. */
const OF_STREAMS = /^(max-age$|stream-|initial-cluster-size$)/;

/** Keys that no exchange has. */
const OF_QUEUES = /^(message-ttl$|expires$|overflow$|max-|dead-letter-|delivery-limit$|queue-|ha-)/;

/** Keys that both classic and quorum queues have, and no stream. */
const NOT_OF_STREAMS = /^(message-ttl|expires|overflow|max-length|dead-letter-(exchange|routing-key))$/;

/** Stands for the names that clients can choose. */
const ANY_NAME = '^(?!amq\\.).*';

/** Keys that an exchange uses, too. */
const OF_EXCHANGES = /^(alternate-exchange|federation-)/;

/**
 * Why a policy would have no effect, or would drop confirmed messages without saying so.
 * @param host has the replication policy, if that counts
 */
export function faultOf(policy: Listed, all: readonly Listed[], host?: HostView): string | undefined {
  const { priority, apply_to, definition } = policy;
  const keys = Object.keys(definition);
  const streamKey = keys.find((key) => OF_STREAMS.test(key));
  if (apply_to === 'exchanges' && keys.length > 0 && keys.every((key) => OF_QUEUES.test(key)))
    return `would have no effect, because an exchange has no ${keys.join(' or ')}: set apply_to: queues`;
  if (streamKey !== undefined && apply_to.endsWith('_queues'))
    return `would have no effect, because only a stream has ${streamKey}: remove that key, or set apply_to: streams`;
  const isForStreams = apply_to === 'streams' || streamKey !== undefined;
  if (dropsUnasked(definition) && !isForStreams)
    return `has a length limit and no overflow: ${OVERFLOW_CHOICE}, or set apply_to: streams`;
  if (dropsInsteadOfRejecting(policy, host))
    return 'has overflow: reject-publish-dlx, with which a quorum queue drops its oldest messages: write reject-publish, or set apply_to: classic_queues (before RabbitMQ 3.12, mirror: true)';
  const winner = all.find((other) => hides(other, policy)) ?? (host && replicationOver(policy, host));
  return (
    winner &&
    `would have no effect, because ${winner.name} matches its queues with the priority ${winner.priority}, and only one policy applies to a queue: raise its priority from ${priority} to ${winner.priority + 1}, or remove it`
  );
}

function dropsInsteadOfRejecting(policy: Listed, host: HostView | undefined): boolean {
  return (
    policy.definition['overflow'] === 'reject-publish-dlx' &&
    !policy.mirror &&
    isForQuorum(policy, NEWEST_KNOWN) &&
    host !== undefined &&
    host.setting(policySettings, 'ha_policy_mode') !== 'keep'
  );
}

/** A broker ignores a policy for the types of queues that lack one of its keys, so a key may keep it from competing. */
function hides(high: Listed, low: Listed): boolean {
  const keys = Object.keys(low.definition);
  const isOnlyForQueues =
    keys.some((key) => NOT_OF_STREAMS.test(key)) && !keys.some((key) => OF_EXCHANGES.test(key));
  const competes = (key: string) =>
    keys.includes(key) || (isOnlyForQueues && (NOT_OF_STREAMS.test(key) || key === 'max-length-bytes'));
  return (
    high.vhost === low.vhost &&
    high.priority > low.priority &&
    !high.mirror &&
    covers(high.pattern, low.pattern) &&
    kindsOf(low.apply_to).every((kind) => kindsOf(high.apply_to).includes(kind)) &&
    Object.keys(high.definition).every(competes)
  );
}

/** The replication policy, if it takes the replicated queues of a policy. */
function replicationOver(policy: Listed, host: HostView): Pick<Listed, 'name' | 'priority'> | undefined {
  const vars = varsOf<PolicyVars>(host, policySettings);
  const { ha_policy_name: name, ha_policy_priority: own = 0 } = vars;
  const over =
    policy.vhost === vars.ha_policy_vhost
      ? { name, priority: own }
      : { name: copyName(name), priority: copyPriority(own) };
  const isTaken =
    vars.ha_policy_mode !== 'keep' &&
    policy.name !== over.name &&
    policy.priority < over.priority &&
    isForQuorum(policy, NEWEST_KNOWN) &&
    !(policy.apply_to === 'all' && Object.keys(policy.definition).some((key) => OF_EXCHANGES.test(key))) &&
    (covers(vars.ha_policy_pattern, policy.pattern) ||
      (covers(vars.ha_policy_pattern, ANY_NAME) && !policy.pattern.includes('amq')));
  return isTaken ? over : undefined;
}
