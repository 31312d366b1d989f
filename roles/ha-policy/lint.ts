import type { Finding, LintUse, RoleHost } from '../../lib/index.ts';
import { hasConfirms } from '../domain/rabbitmq/dead-letters/strategy.ts';
import { keepsAll } from '../domain/rabbitmq/policies/intent.ts';
import { covers } from '../domain/rabbitmq/policies/pattern.ts';
import { MIRRORED, selectedVersion, unconfirmedDeadLetters } from '../domain/rabbitmq/policies/promise.ts';
import type { Vars } from '../domain/settings/rabbitmq/policy.ts';
import { isQuorum } from './definition.ts';

interface Wanted {
  readonly use: LintUse<Vars>;
  readonly host: RoleHost<Vars>;
}

/** Checks the policies of a playbook against each other: only one policy applies to a queue. */
export function lintPolicies(uses: readonly LintUse<Vars>[]): readonly Finding[] {
  const wanted = uses.flatMap((use): Wanted[] =>
    use.hosts[0] && !keepsAll(use.hosts) ? [{ use, host: use.hosts[0] }] : [],
  );
  return [
    ...uses.flatMap(differsByHost),
    ...wanted.flatMap(limitsOf),
    ...wanted.flatMap((one, index) => wanted.slice(index + 1).flatMap((other) => checkPair(one, other))),
  ];
}

/** What RabbitMQ cannot promise with this policy. */
function limitsOf({ use, host }: Wanted): readonly Finding[] {
  const at = (variable: string) => ({
    ...use.at(host.name, variable),
    hosts: use.hosts.map(({ name }) => name),
  });
  // Without a version, the package may be one with mirrors.
  const version = selectedVersion(host) ?? '3.10.0';
  return [
    ...(isQuorum(host.vars, version) || use.hosts.length === 1
      ? []
      : [{ ...at('ha_policy_mode'), ...MIRRORED }]),
    ...unconfirmedDeadLetters(
      `the policy ${host.vars.ha_policy_name}`,
      host.vars.ha_policy_definition,
      hasConfirms(host.vars, version) && isQuorum(host.vars, version),
    ).map((limit) => ({ ...at('ha_policy_definition'), ...limit })),
  ];
}

/** A policy belongs to the whole cluster, and any node may set it. So all hosts need the same variables. */
function differsByHost(use: LintUse<Vars>): readonly Finding[] {
  const [first, ...rest] = use.hosts;
  return rest.flatMap((host): Finding[] => {
    const name = Object.keys({ ...first?.vars, ...host.vars }).find(
      (key) =>
        JSON.stringify(host.vars[key as keyof Vars]) !== JSON.stringify(first?.vars[key as keyof Vars]),
    );
    if (first === undefined || name === undefined) return [];
    return [
      {
        ...use.at(host.name, name),
        hosts: [first.name, host.name],
        severity: 'error',
        rule: 'policy-differs-by-host',
        what: `${name} differs between ${first.name} and ${host.name}`,
        why: 'a policy belongs to the whole cluster, and the first running node sets it, which may be a different one in each run',
        next: `set ${name} for the whole group`,
      },
    ];
  });
}

const priority = ({ host }: Wanted): number => host.vars.ha_policy_priority ?? 0;

function checkPair(one: Wanted, other: Wanted): readonly Finding[] {
  const [a, b] = [one.host.vars, other.host.vars];
  if (a.ha_policy_vhost !== b.ha_policy_vhost) return [];
  const hosts = [...new Set([one.host.name, other.host.name])];
  const at = (wanted: Wanted, variable: string) => ({ ...wanted.use.at(wanted.host.name, variable), hosts });
  if (a.ha_policy_name === b.ha_policy_name) {
    if (JSON.stringify(a) === JSON.stringify(b)) return [];
    return [
      {
        ...at(other, 'ha_policy_name'),
        severity: 'error',
        rule: 'policy-twice',
        what: `the policy ${a.ha_policy_name} is set to two different values`,
        why: 'every run changes it twice',
        next: 'use a different ha_policy_name for one of them',
      },
    ];
  }
  if (!canOverlap(a, b)) return [];
  const [pa, pb] = [a.ha_policy_pattern, b.ha_policy_pattern];
  if (priority(one) === priority(other)) {
    if (!covers(pa, pb) && !covers(pb, pa)) return [];
    return [
      {
        ...at(other, 'ha_policy_priority'),
        severity: 'error',
        rule: 'policy-overlap',
        what: `the policies ${a.ha_policy_name} and ${b.ha_policy_name} match the same queues with the same priority ${priority(one)}`,
        why: `"${pa}" and "${pb}": only one of them applies to such a queue, and RabbitMQ does not define which`,
        next: 'set a higher ha_policy_priority for the more specific one, or remove one',
      },
    ];
  }
  const [high, low] = priority(one) > priority(other) ? [one, other] : [other, one];
  if (!covers(high.host.vars.ha_policy_pattern, low.host.vars.ha_policy_pattern)) return [];
  return [
    {
      ...at(low, 'ha_policy_priority'),
      severity: 'warning',
      rule: 'policy-hidden',
      what: `the policy ${low.host.vars.ha_policy_name} never applies: ${high.host.vars.ha_policy_name} matches all of its queues with a higher priority`,
      why: `"${high.host.vars.ha_policy_pattern}" (priority ${priority(high)}) over "${low.host.vars.ha_policy_pattern}" (${priority(low)})`,
      next: 'give the more specific pattern the higher priority',
    },
  ];
}

function canOverlap({ ha_policy_apply_to: a }: Vars, { ha_policy_apply_to: b }: Vars): boolean {
  return a === b || a === 'all' || b === 'all' || (isQueues(a) && isQueues(b) && [a, b].includes('queues'));
}

/** `queues` means `classic_queues`, `quorum_queues` and `streams`. */
function isQueues(applyTo: string): boolean {
  return applyTo !== 'exchanges' && applyTo !== 'all';
}
