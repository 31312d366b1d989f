import type { HostView, StepContext } from '../../lib/index.ts';
import { entriesIn } from '../domain/ownership/in-cluster.ts';
import { listedBy } from '../domain/ownership/listed.ts';
import { entryOf, ownerOf } from '../domain/ownership/recording.ts';
import type { Cluster } from '../domain/rabbitmq/cluster-step.ts';
import { readDefinitions } from '../domain/rabbitmq/entities/definitions.ts';
import type { Live, Policy } from '../domain/rabbitmq/facts/snapshot.ts';
import { tiedPolicies } from '../domain/rabbitmq/rules/overlap.ts';
import { withQueueKeys } from '../domain/rabbitmq/rules/policy-copies.ts';
import { missingKeyWarnings, queueDefaults } from '../domain/rabbitmq/rules/queue-keys.ts';
import type { Vars } from '../domain/settings/rabbitmq/entities.ts';
import { compareVersions } from '../domain/versions.ts';

/** The variables with the inventory's queue keys in their policies. Warns about the keys that the policies do not get. */
export function withInheritedKeys(
  { warn, playHosts }: Pick<StepContext<unknown>, 'warn' | 'playHosts'>,
  { host, live, nodes }: Cluster<HostView>,
  vars: Vars,
): Vars {
  for (const text of tiedPolicies(vars)) warn(text);
  if (!live?.version) return vars;
  // During an upgrade, every broker must understand the keys: before 4.0, the limit -1 drops each requeued message.
  const [version = live.version] = [...nodes.values()]
    .flatMap((node) => node.live?.version ?? [])
    .sort(compareVersions);
  const defaults = queueDefaults(host, { version, brokers: playHosts.length, migrated: live.migrated });
  const own = [...vars.rabbit_entities_policies, ...vars.rabbit_entities_policies_absent];
  const isManaged = (vhost: string, name: string) =>
    name === defaults.vars.ha_policy_name || own.some((each) => each.vhost === vhost && each.name === name);
  const imported = vars.rabbit_entities_definitions
    .flatMap(readDefinitions)
    .flatMap(({ policy }) => policy ?? [])
    .filter(({ vhost, name }) => !isManaged(vhost, name));
  for (const text of missingKeyWarnings(host, defaults, imported)) warn(text);
  const kept = defaults.vars.ha_policy_inherit ? staying(host, live) : (live.policies ?? []);
  return { ...vars, ...withQueueKeys(vars, defaults, live.policies ?? [], warn, kept) };
}

/** The policies that the role rabbit-leftovers does not remove. */
function staying(host: HostView, live: Live): readonly Policy[] {
  const [recorded, listed] = [new Set(entriesIn(live, ownerOf(host))), listedBy(host, live)];
  return (live.policies ?? []).filter(({ vhost, name }) => {
    const entry = entryOf({ what: 'policy', vhost, name });
    return listed.has(entry) || !recorded.has(entry);
  });
}
