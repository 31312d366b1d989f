import { isDeepStrictEqual } from 'node:util';
import type { RoleHost, ValidateContext } from '../../lib/index.ts';
import { hasDefinitionsFile, readDefinitions } from '../domain/rabbitmq/entities/definitions.ts';
import type { Entity } from '../domain/rabbitmq/entities/entity.ts';
import { faultOf } from '../domain/rabbitmq/policies/faults.ts';
import { resourceName } from '../domain/resources.ts';
import type { Vars } from '../domain/settings/rabbitmq/entities.ts';
import { listedEntities } from './wanted.ts';

/** Checks the variables for contradictions, before any host is contacted. @throws Error */
export function validate(
  hosts: readonly RoleHost<Vars>[],
  { designOnly = false, warn }: Pick<ValidateContext, 'designOnly' | 'warn'> = {},
): void {
  for (const [index, host] of hosts.entries()) {
    const { vars } = host;
    // Brokers usually share their variables, which can have thousands of items.
    if (isDeepStrictEqual(vars, hosts[index - 1]?.vars)) continue;
    refuseTwice(listedEntities(vars));
    // The linter may run where the definitions files are missing.
    const missing = vars.rabbit_entities_definitions.filter(
      (path) => designOnly && !hasDefinitionsFile(path),
    );
    for (const path of missing)
      warn?.(`${path} of rabbit_entities_definitions is missing here, so it was not checked`);
    refuseTwice(
      vars.rabbit_entities_definitions.filter((path) => !missing.includes(path)).flatMap(readDefinitions),
    );
    refuseInAbsent(vars);
    for (const policy of vars.rabbit_entities_policies) {
      const fault = faultOf(policy, vars.rabbit_entities_policies, host);
      if (fault !== undefined)
        throw new Error(`the policy ${policy.name} on ${policy.vhost} in rabbit_entities_policies ${fault}`);
    }
  }
}

function refuseTwice(entities: readonly Entity[]): void {
  const values = new Map<string, unknown>();
  for (const each of entities.flatMap(({ resources }) => resources)) {
    const [item, value] = [resourceName(each), each.state];
    const earlier = values.get(item);
    if (earlier !== undefined && earlier !== value) {
      const how = [earlier, value].includes('absent')
        ? 'is listed both as present and as absent'
        : 'is defined twice, with different values';
      throw new Error(`${item.replace(/^rabbitmq /, 'the ')} ${how}`);
    }
    values.set(item, value);
  }
}

/** Refuses entities on virtual hosts, and permissions of users, that should be deleted. @throws Error */
function refuseInAbsent(own: Vars): void {
  const inside = [
    ...own.rabbit_entities_queues,
    ...own.rabbit_entities_exchanges,
    ...own.rabbit_entities_bindings,
    ...own.rabbit_entities_permissions,
    ...own.rabbit_entities_topic_permissions,
    ...own.rabbit_entities_parameters,
    ...own.rabbit_entities_policies,
  ];
  for (const { vhost } of inside) {
    if (own.rabbit_entities_vhosts_absent.includes(vhost)) {
      throw new Error(
        `the variables define something on the virtual host ${vhost}, which is in rabbit_entities_vhosts_absent`,
      );
    }
  }
  for (const { user } of [...own.rabbit_entities_permissions, ...own.rabbit_entities_topic_permissions]) {
    if (own.rabbit_entities_users_absent.includes(user)) {
      throw new Error(
        `the variables define permissions of the user ${user}, who is in rabbit_entities_users_absent`,
      );
    }
  }
}
