import type { HostView } from '../../../lib/index.ts';
import { companionName } from '../../domain/rabbitmq/dead-letters/strategy.ts';
import { copyPriority, priorityOf } from '../../domain/rabbitmq/policies/intent.ts';
import { copyName, noLimitName, policySettings, type Vars } from '../../domain/settings/rabbitmq/policy.ts';
import type { VhostModel } from '../../domain/settings/watchdog.ts';
import { varsOf } from '../../domain/vars-of.ts';

/** Where the watchdog finds what the role ha-policy gives to a virtual host. */
export function vhostModel(host: HostView): VhostModel {
  const vars = varsOf<Vars>(host, policySettings);
  const { ha_policy_name: policy } = vars;
  return {
    vhost: vars.ha_policy_vhost,
    policy,
    companion: companionName(policy),
    noLimit: noLimitName(policy),
    pattern: vars.ha_policy_pattern,
    copy: copyName(policy),
    priority: copyPriority(priorityOf(vars, true)),
    isTyped: vars.ha_policy_default_queue_type === 'quorum',
  };
}
