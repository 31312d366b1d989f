import type { HostView, StepContext } from '../../lib/index.ts';
import { entriesIn } from '../domain/ownership/in-cluster.ts';
import { listedBy } from '../domain/ownership/listed.ts';
import { entryOf, ownerOf } from '../domain/ownership/recording.ts';
import { PARKED } from '../domain/rabbitmq/dead-letters/names.ts';
import { entityName } from '../domain/rabbitmq/entities/entities.ts';
import { replication } from '../domain/rabbitmq/entities/replication.ts';
import type { Cluster } from '../domain/rabbitmq/membership/cluster-step.ts';
import type { Live, Policy } from '../domain/rabbitmq/node/snapshot.ts';
import { withQueueKeys } from '../domain/rabbitmq/policies/copies.ts';
import { tiedPolicies } from '../domain/rabbitmq/policies/overlap.ts';
import { protectionOf } from '../domain/rabbitmq/policies/protection.ts';
import { queueDefaults } from '../domain/rabbitmq/policies/queue-keys.ts';
import type { Vars } from '../domain/settings/rabbitmq/entities.ts';
import { compareVersions } from '../domain/versions.ts';

/** The variables with the keys that protect quorum queues in their policies. */
export async function withInheritedKeys(
  context: Pick<StepContext<unknown>, 'warn' | 'playHosts' | 'query' | 'received'>,
  { host, live, nodes }: Cluster<HostView>,
  vars: Vars,
): Promise<Vars> {
  const { warn, playHosts } = context;
  for (const text of tiedPolicies(vars)) warn(text);
  const own = [...vars.rabbit_entities_policies, ...vars.rabbit_entities_policies_absent];
  if (!live?.version || own.length === 0) return vars;
  // During an upgrade, every broker must understand the keys: before 4.0, the limit -1 drops each requeued message.
  const [version = live.version] = [...nodes.values()]
    .flatMap((node) => node.live?.version ?? [])
    .sort(compareVersions);
  const found = await protectionOf(context, host);
  // Check mode has not created the parking queues.
  const managed = (await context.received(replication, () => undefined))?.managed ?? [];
  const coming = own
    .map(({ vhost }) => vhost)
    .filter((vhost) => managed.includes(entityName('queue', vhost, PARKED)));
  const parking = [...found.parking, ...coming];
  const defaults = queueDefaults(host, {
    version,
    brokers: playHosts.length,
    migrated: live.migrated,
    parking,
  });
  const existing = { policies: live.policies ?? [], staying: staying(host, live), queues: found.queues };
  return { ...vars, ...withQueueKeys(vars, defaults, existing) };
}

/** The policies that the role rabbit-leftovers does not remove. */
function staying(host: HostView, live: Live): readonly Policy[] {
  const [recorded, listed] = [new Set(entriesIn(live, ownerOf(host))), listedBy(host, live)];
  return (live.policies ?? []).filter(({ vhost, name }) => {
    const entry = entryOf({ what: 'policy', vhost, name });
    return listed.has(entry) || !recorded.has(entry);
  });
}
