import type { Finding, LintUse, RoleHost } from '../../lib/index.ts';
import { isGuessable } from '../domain/passwords.ts';
import { hasConfirms } from '../domain/rabbitmq/dead-letters/strategy.ts';
import { patternMatches } from '../domain/rabbitmq/policies/pattern.ts';
import { MIRRORED, unconfirmedDeadLetters } from '../domain/rabbitmq/policies/promise.ts';
import { NEWEST_KNOWN } from '../domain/rabbitmq/versions/capabilities.ts';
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
        .map((limit) => ({ ...use.at(host.name, 'rabbit_entities_queues'), ...limit })),
    ]),
  );
}

const isAtLeastOnce = (host: RoleHost<Vars>): boolean =>
  hasConfirms(varsOf<PolicyVars>(host, policySettings), NEWEST_KNOWN);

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
