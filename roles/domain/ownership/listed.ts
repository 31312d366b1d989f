import type { HostView } from '../../../lib/index.ts';
import { can, NEWEST_KNOWN } from '../rabbitmq/capabilities.ts';
import { companionName, isAtLeastOnce } from '../rabbitmq/dead-letters/strategy.ts';
import type { ManagedItem } from '../rabbitmq/entities/managed-item.ts';
import type { Live } from '../rabbitmq/facts/snapshot.ts';
import { withQueueKeys } from '../rabbitmq/rules/policy-copies.ts';
import { queueDefaults } from '../rabbitmq/rules/queue-keys.ts';
import { entitiesSettings, type Vars } from '../settings/rabbitmq/entities.ts';
import { joinSettings } from '../settings/rabbitmq/join.ts';
import { copyName, policySettings } from '../settings/rabbitmq/policy.ts';
import { varsOf } from '../vars-of.ts';
import { entityItems } from './listed-entities.ts';
import { entryOf } from './recording.ts';

/** All that the variables of a broker want in its cluster, as entries of the record. */
export function listedBy(host: HostView, live: Live): ReadonlySet<string> {
  const ofEntities = entityItems(host);
  const vhosts = ofEntities.flatMap((item) => (item.what === 'vhost' ? item.name : []));
  return new Set([...ofEntities, ...joinItems(host, live), ...policyItems(host, vhosts, live)].map(entryOf));
}

function joinItems({ setting }: HostView, { vhosts }: Live): readonly ManagedItem[] {
  const user = setting(joinSettings, 'rabbit_admin_user');
  const isNamed = setting(joinSettings, 'rabbit_cluster_name') !== undefined;
  return [
    { what: 'user', name: user },
    { what: 'user_tag', user, name: 'administrator' },
    ...(vhosts ?? []).map((vhost) => ({ what: 'permission', user, vhost }) as const),
    ...(isNamed ? [{ what: 'global_parameter', name: 'cluster_name' } as const] : []),
  ];
}

/** @param declared the virtual hosts of the inventory */
function policyItems(host: HostView, declared: readonly string[], live: Live): readonly ManagedItem[] {
  const { setting } = host;
  const [name, main] = [
    setting(policySettings, 'ha_policy_name'),
    setting(policySettings, 'ha_policy_vhost'),
  ];
  const keeps = setting(policySettings, 'ha_policy_mode') === 'keep';
  const hasCopies = setting(policySettings, 'ha_policy_other_vhosts') !== 'none';
  const others = keeps ? (live.vhosts ?? []) : declared.filter((vhost) => hasCopies && vhost !== main);
  const hasOperator = keeps || Object.keys(setting(policySettings, 'ha_policy_operator')).length > 0;
  const hasTypes =
    keeps ||
    setting(policySettings, 'ha_policy_default_queue_type') === 'keep' ||
    setting(policySettings, 'ha_policy_replication') === 'quorum' ||
    !can(live.version ?? '', 'mirrors') ||
    live.migrated?.includes(main);
  const accompanied = keeps || isAtLeastOnce(host) ? [main, ...others] : [];
  const cluster = { version: live.version ?? NEWEST_KNOWN, brokers: 1, migrated: live.migrated };
  const withCopies =
    setting(entitiesSettings, 'rabbit_entities_policies').length === 0
      ? []
      : withQueueKeys(varsOf<Vars>(host, entitiesSettings), queueDefaults(host, cluster), [])
          .rabbit_entities_policies;
  return [
    { what: 'policy', vhost: main, name },
    ...accompanied.map((vhost) => ({ what: 'policy', vhost, name: companionName(name) }) as const),
    ...withCopies.map((each) => ({ what: 'policy', vhost: each.vhost, name: each.name }) as const),
    ...others.map((vhost) => ({ what: 'policy', vhost, name: copyName(name) }) as const),
    ...(hasOperator ? [{ what: 'parameter', vhost: main, component: 'operator_policy', name } as const] : []),
    ...[...(hasTypes ? [main, ...others] : []), ...(live.migrated ?? [])].map(
      (vhost) => ({ what: 'default_queue_type', vhost }) as const,
    ),
  ];
}
