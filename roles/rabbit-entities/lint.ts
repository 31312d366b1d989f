import type { Finding, LintUse, RoleHost } from '../../lib/index.ts';
import { isGuessable } from '../domain/passwords.ts';
import { can } from '../domain/rabbitmq/capabilities.ts';
import { isAtLeastOnce } from '../domain/rabbitmq/dead-letters/strategy.ts';
import { patternMatches } from '../domain/rabbitmq/policy-pattern.ts';
import { isReachable } from '../domain/rabbitmq/rules/delivery-limit.ts';
import {
  assumedVersion,
  DROPPING,
  droppingRemedy,
  MIRRORED,
  unconfirmedDeadLetters,
} from '../domain/rabbitmq/rules/promise.ts';
import { queueKeys } from '../domain/rabbitmq/rules/queue-keys.ts';
import type { Vars } from '../domain/settings/rabbitmq/entities.ts';
import { type Vars as PolicyVars, policySettings } from '../domain/settings/rabbitmq/policy.ts';
import { varsOf } from '../domain/vars-of.ts';

/** Finds passwords that are easy to guess. It names no user, because the name may be the password. */
export function lintUsers(uses: readonly LintUse<Vars>[]): readonly Finding[] {
  return uses.flatMap((use) =>
    use.hosts.flatMap((host) =>
      host.vars.rabbit_entities_users.flatMap(({ name, password }, index): readonly Finding[] => {
        if (password === undefined || !isGuessable(password.reveal(), name)) return [];
        return [
          {
            ...use.at(host.name, 'rabbit_entities_users'),
            severity: 'warning',
            rule: 'password-weak',
            what: `the password of item ${index + 1} in rabbit_entities_users is easy to guess`,
            why: 'the broker does not limit login attempts',
            next: 'set it to the output of: openssl rand -hex 16',
          },
        ];
      }),
    ),
  );
}

type Queue = Vars['rabbit_entities_queues'][number];

/** Finds policies and queues with which RabbitMQ can lose confirmed messages. */
export function lintQueues(uses: readonly LintUse<Vars>[]): readonly Finding[] {
  return uses.flatMap((use) =>
    use.hosts.flatMap((host) => [
      ...host.vars.rabbit_entities_policies
        .flatMap(({ name, definition }) => [
          ...('ha-mode' in definition ? [{ ...MIRRORED, what: `the policy ${name} mirrors queues` }] : []),
          ...unconfirmedDeadLetters(`the policy ${name}`, definition, isAtLeastOnce(host)),
        ])
        .map((limit) => ({ ...use.at(host.name, 'rabbit_entities_policies'), ...limit })),
      ...host.vars.rabbit_entities_queues
        .filter((queue) => queue.durable && 'x-dead-letter-exchange' in queue.arguments)
        .flatMap((queue) =>
          unconfirmedDeadLetters(`the queue ${queue.name}`, keysOf(queue, host.vars), isAtLeastOnce(host)),
        )
        .concat(host.vars.rabbit_entities_queues.flatMap((queue) => dropping(queue, host)))
        .map((limit) => ({ ...use.at(host.name, 'rabbit_entities_queues'), ...limit })),
    ]),
  );
}

function policyOf({ name, vhost }: Queue, vars: Vars) {
  return vars.rabbit_entities_policies
    .filter((each) => each.vhost === vhost && /^(all|queues|quorum_queues)$/.test(each.apply_to))
    .filter(({ pattern }) => patternMatches(pattern, name))
    .sort((one, other) => other.priority - one.priority)[0];
}

/** The arguments of a queue as keys of a policy, with those of the policy that applies to it. */
function keysOf(queue: Queue, vars: Vars): Readonly<Record<string, unknown>> {
  const own = Object.entries(queue.arguments).map(([key, value]) => [key.replace(/^x-/, ''), value]);
  return { ...policyOf(queue, vars)?.definition, 'queue-type': queue.type, ...Object.fromEntries(own) };
}

/** A finding for a quorum queue with a delivery limit and no dead-letter exchange. An unknown version counts as RabbitMQ 4. */
function dropping(queue: Queue, host: RoleHost<Vars>) {
  const ha = varsOf<PolicyVars>(host, policySettings);
  const version = assumedVersion(host);
  const isFour = can(version, 'noDeliveryLimit');
  const own = policyOf(queue, host.vars);
  const isMain = queue.vhost === ha.ha_policy_vhost;
  const hasQuorum =
    ha.ha_policy_mode !== 'keep' &&
    (isFour || ha.ha_policy_replication === 'quorum') &&
    (isMain || ha.ha_policy_other_vhosts !== 'none');
  const type =
    keysOf(queue, host.vars)['queue-type'] ??
    host.vars.rabbit_entities_vhosts.find(({ name }) => name === queue.vhost)?.default_queue_type ??
    (hasQuorum && queue.durable && !queue.auto_delete && ha.ha_policy_default_queue_type);
  const matches = hasQuorum && patternMatches(ha.ha_policy_pattern, queue.name);
  const isShared = matches && (!own || (isMain && own.priority < ha.ha_policy_priority));
  const policies: readonly (Readonly<Record<string, unknown>> | undefined)[] = [
    isShared
      ? { 'delivery-limit': ha.ha_policy_delivery_limit, ...ha.ha_policy_definition }
      : own && { ...own.definition, ...queueKeys(own, { vars: ha, version, brokers: 1 }) },
    matches && isMain ? ha.ha_policy_operator : undefined,
  ];
  const values = (key: string) =>
    [queue.arguments[`x-${key}`], ...policies.map((each) => each?.[key])].filter(
      (each) => each !== undefined,
    );
  const limits = values('delivery-limit');
  const hasLimit = limits.length === 0 ? isFour : limits.some(isReachable);
  if (type !== 'quorum' || !hasLimit || values('dead-letter-exchange').length > 0) return [];
  const limit = limits.length === 0 ? 'a delivery limit of 20 on RabbitMQ 4,' : 'a delivery limit';
  return [
    {
      ...DROPPING,
      next: droppingRemedy(ha),
      what: `the queue ${queue.name} has ${limit} and no dead-letter exchange`,
    },
  ];
}
