import { validateAll } from '../../lib/index.ts';
import { dropsUnasked, OVERFLOW_CHOICE } from '../domain/rabbitmq/dead-letters/strategy.ts';
import {
  everReaches,
  isNumericKey,
  NEWEST_KNOWN,
  OPERATOR_KEYS,
  takesOperatorKey,
} from '../domain/rabbitmq/versions/capabilities.ts';
import type { Vars } from '../domain/settings/rabbitmq/policy.ts';

/** Refuses settings that are wrong for every version of RabbitMQ. Runs before any host is contacted. */
export function validate(vars: Vars, nodes: number): void {
  const problems = [
    contradiction(vars),
    tooMany(vars, nodes),
    wrongValue(vars),
    unknownKeys(vars),
    silentDrop(vars),
  ];
  validateAll(
    problems.map((problem) => () => {
      if (problem !== undefined) throw new Error(problem);
    }),
  );
}

function contradiction(vars: Vars): string | undefined {
  const { ha_policy_name: name, ha_policy_count: count, ha_policy_survive: survive } = vars;
  if (vars.ha_policy_absent.includes(name))
    return `the policy ${name} is both configured and in ha_policy_absent`;
  if (vars.ha_policy_operator_absent.includes(name) && Object.keys(vars.ha_policy_operator).length > 0) {
    return `the operator policy ${name} is both configured and in ha_policy_operator_absent`;
  }
  if (survive !== undefined && count !== undefined) {
    return 'ha_policy_survive and ha_policy_count are both set: use only one of them';
  }
  if (count !== undefined && vars.ha_policy_mode !== 'exactly') {
    return `ha_policy_count needs ha_policy_mode: exactly, but the mode is ${vars.ha_policy_mode}`;
  }
  const ignored = vars.ha_policy_mode === 'keep' && wantedChange(vars);
  if (ignored) return `${ignored} has no effect with ha_policy_mode: keep`;
  const applyTo = vars.ha_policy_apply_to;
  if (vars.ha_policy_replication === 'quorum' && ['classic_queues', 'exchanges'].includes(applyTo)) {
    return `ha_policy_apply_to is ${applyTo}, but ha_policy_replication is quorum`;
  }
  return undefined;
}

/** The first variable that asks for a change of policies. */
function wantedChange(vars: Vars): string | undefined {
  if (vars.ha_policy_survive !== undefined) return 'ha_policy_survive';
  const lists = [
    'ha_policy_absent',
    'ha_policy_operator_absent',
    'ha_policy_operator',
    'ha_policy_definition',
  ] as const;
  return lists.find((name) => Object.keys(vars[name]).length > 0);
}

function tooMany(vars: Vars, nodes: number): string | undefined {
  const { ha_policy_count: count, ha_policy_survive: survive = 0 } = vars;
  if (count !== undefined && count > nodes) {
    return `ha_policy_count is ${count}, but there are only ${nodes} nodes`;
  }
  if (survive > 0 && survive >= nodes) {
    return `ha_policy_survive is ${survive}, but there are only ${nodes} nodes: at least one must remain`;
  }
  if (vars.ha_policy_replication === 'quorum' && 2 * survive + 1 > nodes) {
    return `quorum queues that survive the loss of ${survive} nodes need ${2 * survive + 1} nodes, but there are only ${nodes}`;
  }
  return undefined;
}

/** Keys that the role sets from a variable, which its other rules read too. */
const OWN_KEYS: Readonly<Record<string, string>> = {
  'delivery-limit': 'ha_policy_delivery_limit',
  'target-group-size': 'ha_policy_survive',
};

function wrongValue({ ha_policy_definition: definition }: Vars): string | undefined {
  for (const [key, value] of Object.entries<unknown>(definition)) {
    if (Object.hasOwn(OWN_KEYS, key))
      return `ha_policy_definition can't set ${key}: use ${OWN_KEYS[key]} instead`;
    if (isNumericKey(key) && !Number.isInteger(value))
      return `${key} in ha_policy_definition must be a whole number without quotes, but it is ${JSON.stringify(value)}`;
    if (typeof value === 'object' && !Array.isArray(value))
      return `${key} in ha_policy_definition needs a string, a number or a list, but it is ${JSON.stringify(value)}`;
  }
  return undefined;
}

function unknownKeys(vars: Vars): string | undefined {
  const unsupported = Object.keys(vars.ha_policy_operator).find(
    (key) => !takesOperatorKey(NEWEST_KNOWN, key),
  );
  if (unsupported !== undefined) {
    return `an operator policy can't contain ${unsupported}; supported are ${OPERATOR_KEYS.join(', ')}`;
  }
  const kept = Object.keys(vars.ha_policy_definition).find(
    (key) => key !== 'queue-master-locator' && !everReaches(key, 'quorum'),
  );
  if (vars.ha_policy_replication === 'quorum' && kept !== undefined) {
    return `ha_policy_definition contains ${kept}, with which a policy applies to no quorum queue: remove it`;
  }
  return undefined;
}

function silentDrop({
  ha_policy_definition: definition,
  ha_policy_operator: operator,
}: Vars): string | undefined {
  if (dropsUnasked(definition))
    return `ha_policy_definition has a length limit and no overflow: ${OVERFLOW_CHOICE}`;
  if (dropsUnasked({ ...definition, ...operator }))
    return `ha_policy_operator has a length limit and no overflow: ${OVERFLOW_CHOICE}; before RabbitMQ 3.12.7, add it to ha_policy_definition`;
  return undefined;
}
