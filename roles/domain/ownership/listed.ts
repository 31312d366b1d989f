import type { HostView } from '../../../lib/index.ts';
import { isOfParking, PARKING_POLICY } from '../rabbitmq/dead-letters/names.ts';
import { companionName, hasConfirms } from '../rabbitmq/dead-letters/strategy.ts';
import type { ManagedItem } from '../rabbitmq/entities/edits.ts';
import type { Live } from '../rabbitmq/node/snapshot.ts';
import { declaredKeys, withQueueKeys } from '../rabbitmq/policies/copies.ts';
import { queueDefaults } from '../rabbitmq/policies/queue-keys.ts';
import { can, NEWEST_KNOWN } from '../rabbitmq/versions/capabilities.ts';
import { entitiesSettings, type Vars } from '../settings/rabbitmq/entities.ts';
import { joinSettings } from '../settings/rabbitmq/join.ts';
import {
  copyName,
  noLimitName,
  type Vars as PolicyVars,
  policySettings,
} from '../settings/rabbitmq/policy.ts';
import { varsOf } from '../vars-of.ts';
import { entityItems, entryOf } from './recording.ts';

/** All that the variables of a broker want in its cluster, as entries of the record. */
export function listedBy(host: HostView, live: Live): ReadonlySet<string> {
  const ofEntities = entityItems(host);
  return new Set([...ofEntities, ...joinItems(host, live), ...policyItems(host, live)].map(entryOf));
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

function policyItems(host: HostView, live: Live): readonly ManagedItem[] {
  const { setting } = host;
  const [name, main] = [
    setting(policySettings, 'ha_policy_name'),
    setting(policySettings, 'ha_policy_vhost'),
  ];
  const keeps = setting(policySettings, 'ha_policy_mode') === 'keep';
  const vhosts = live.vhosts ?? [];
  const others = vhosts.filter((vhost) => keeps || vhost !== main);
  const hasOperator = keeps || Object.keys(setting(policySettings, 'ha_policy_operator')).length > 0;
  const hasTypes =
    keeps ||
    setting(policySettings, 'ha_policy_default_queue_type') === 'keep' ||
    setting(policySettings, 'ha_policy_replication') === 'quorum' ||
    !can(live.version ?? '', 'mirrors') ||
    live.migrated?.includes(main);
  const listed = setting(entitiesSettings, 'rabbit_entities_policies');
  // The roles remove a derived policy as soon as no queue needs it.
  const derived = (live.policies ?? []).filter(
    (each) =>
      isOfParking(each.name) ||
      (keeps && each.name.startsWith(`${name}-`)) ||
      (declaredKeys(host, each) &&
        (each.name !== name || each.vhost === main) &&
        each.name !== copyName(name)),
  );
  const cluster = { version: live.version ?? NEWEST_KNOWN, brokers: 1, migrated: live.migrated };
  const withCopies =
    listed.length === 0
      ? []
      : withQueueKeys(varsOf<Vars>(host, entitiesSettings), queueDefaults(host, cluster), { policies: [] })
          .rabbit_entities_policies;
  const vars = varsOf<PolicyVars>(host, policySettings);
  const accompanied =
    hasTypes || !hasConfirms(vars, cluster.version)
      ? []
      : vhosts.filter((vhost) => !live.migrated?.includes(vhost));
  const operators = vhosts.flatMap((vhost) =>
    [noLimitName(name), PARKING_POLICY].map(
      (each) => ({ what: 'parameter', vhost, component: 'operator_policy', name: each }) as const,
    ),
  );
  return [
    { what: 'policy', vhost: main, name },
    ...accompanied.map((vhost) => ({ what: 'policy', vhost, name: companionName(name) }) as const),
    ...[...withCopies, ...derived].map(
      (each) => ({ what: 'policy', vhost: each.vhost, name: each.name }) as const,
    ),
    ...operators,
    ...others.map((vhost) => ({ what: 'policy', vhost, name: copyName(name) }) as const),
    ...(hasOperator ? [{ what: 'parameter', vhost: main, component: 'operator_policy', name } as const] : []),
    ...[...(hasTypes ? [main, ...others] : []), ...(live.migrated ?? [])].map(
      (vhost) => ({ what: 'default_queue_type', vhost }) as const,
    ),
  ];
}
