import type { RoleHost, StepContext } from '../../lib/index.ts';
import type { Named } from '../domain/rabbitmq/entities/entities.ts';
import { policiesSoFar } from '../domain/rabbitmq/entities/lost-mirrors.ts';
import type { Live } from '../domain/rabbitmq/node/snapshot.ts';
import { kindsOf } from '../domain/rabbitmq/policies/apply-to.ts';
import type { Vars } from '../domain/settings/rabbitmq/entities.ts';
import { policySettings } from '../domain/settings/rabbitmq/policy.ts';

/**
 * The variables of a host, with the `ha-*` keys of the replication policy in each policy that has `mirror: true`. The replication
 * policy has no such keys from RabbitMQ 4.0 on, and a migrated virtual host gets none.
 */
export async function withMirroring(
  context: Pick<StepContext<unknown>, 'received'>,
  { vars, setting }: Pick<RoleHost<Vars>, 'vars' | 'setting'>,
  live: Live | undefined,
): Promise<Vars> {
  if (!vars.rabbit_entities_policies.some(({ mirror }) => mirror)) return vars;
  const [vhost, name] = [
    setting(policySettings, 'ha_policy_vhost'),
    setting(policySettings, 'ha_policy_name'),
  ];
  const main = (await policiesSoFar(context, live)).findLast(
    (each) => each.vhost === vhost && each.name === name,
  );
  const keys = Object.entries(main && 'definition' in main ? main.definition : {}).filter(([key]) =>
    key.startsWith('ha-'),
  );
  const policies = vars.rabbit_entities_policies.map((each) =>
    each.mirror && kindsOf(each.apply_to).includes('classic_queues') && !live?.migrated?.includes(each.vhost)
      ? { ...each, definition: { ...Object(Object.fromEntries(keys)), ...each.definition } }
      : each,
  );
  return { ...vars, rabbit_entities_policies: policies };
}

/** The policies that do not say whether they mirror queues. */
export function undeclaredPolicies({ rabbit_entities_policies: policies }: Vars): readonly Named[] {
  return policies.filter(({ mirror, definition }) => mirror === undefined && !('ha-mode' in definition));
}
