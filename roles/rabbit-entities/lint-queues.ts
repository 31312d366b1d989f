import type { Finding, LintUse } from '../../lib/index.ts';
import { isAtLeastOnce } from '../domain/rabbitmq/dead-letters/strategy.ts';
import { patternMatches } from '../domain/rabbitmq/policy-pattern.ts';
import { MIRRORED, unconfirmedDeadLetters } from '../domain/rabbitmq/rules/promise.ts';
import type { Vars } from '../domain/settings/rabbitmq/entities.ts';

type Queue = Vars['rabbit_entities_queues'][number];

/** Finds policies and queues with which RabbitMQ can lose confirmed messages. */
export function lintQueues(uses: readonly LintUse<Vars>[]): readonly Finding[] {
  return uses.flatMap((use) =>
    use.hosts.flatMap(({ name: host, vars, setting }) => [
      ...vars.rabbit_entities_policies
        .flatMap(({ name, definition }) => [
          ...('ha-mode' in definition ? [{ ...MIRRORED, what: `the policy ${name} mirrors queues` }] : []),
          ...unconfirmedDeadLetters(`the policy ${name}`, definition, isAtLeastOnce({ setting })),
        ])
        .map((limit) => ({ ...use.at(host, 'rabbit_entities_policies'), ...limit })),
      ...vars.rabbit_entities_queues
        .filter((queue) => queue.durable && 'x-dead-letter-exchange' in queue.arguments)
        .flatMap((queue) =>
          unconfirmedDeadLetters(`the queue ${queue.name}`, keysOf(queue, vars), isAtLeastOnce({ setting })),
        )
        .map((limit) => ({ ...use.at(host, 'rabbit_entities_queues'), ...limit })),
    ]),
  );
}

/** The arguments of a queue as keys of a policy, with those of the policy that applies to it. */
function keysOf(
  { name, vhost, type, arguments: given }: Queue,
  vars: Vars,
): Readonly<Record<string, unknown>> {
  const [policy] = vars.rabbit_entities_policies
    .filter((each) => each.vhost === vhost && /^(all|queues|quorum_queues)$/.test(each.apply_to))
    .filter(({ pattern }) => patternMatches(pattern, name))
    .sort((one, other) => other.priority - one.priority);
  const own = Object.entries(given).map(([key, value]) => [key.replace(/^x-/, ''), value]);
  return { ...policy?.definition, 'queue-type': type, ...Object.fromEntries(own) };
}
