import { isDeepStrictEqual } from 'node:util';
import { type Change, type Fact, formatSize, type HostView, type Task } from '../../lib/index.ts';
import { madeInCluster } from '../domain/ownership/in-cluster.ts';
import { definitionsFirst } from '../domain/rabbitmq/entities/definitions-saved.ts';
import { type PolicyChange, warnOfLostMirrors } from '../domain/rabbitmq/entities/lost-mirrors.ts';
import { brokerReader } from '../domain/rabbitmq/erlang/reader.ts';
import { type ClusterBody, runningMembers } from '../domain/rabbitmq/membership/cluster-step.ts';
import type { Live, Policy, Snapshot } from '../domain/rabbitmq/node/snapshot.ts';
import { variantNames } from '../domain/rabbitmq/policies/exemptions.ts';
import { missingLosses } from '../domain/rabbitmq/policies/intent.ts';
import { competing, overlapping } from '../domain/rabbitmq/policies/overlap.ts';
import type { Vars } from '../domain/settings/rabbitmq/policy.ts';
import { advise } from './advice.ts';
import { askKept, defaultQueueType } from './default-queue-type.ts';
import { asMigrated, type Compiled, compile, copyOf, withExistingLimit } from './definition.ts';
import { resizedPolicies } from './inheriting.ts';
import { operatorPolicy, policy } from './policy.ts';
import { unreplicatedQueues } from './queues.ts';
import { refuse, refuseIgnoredPolicies } from './refuse.ts';
import { inAllVhosts } from './vhosts.ts';

/** Stands for an unknown version. Nothing is set on such a broker. */
const UNKNOWN_VERSION = '3.8';

/** What a broker copies to new mirrors. */
interface Synchronisation {
  readonly queues: number;
  readonly messages: number;
  readonly bytes: number;
}

/** Whether setting the policy makes the broker copy existing messages at once. */
export function startsToSynchronise(policy: Policy, policies: readonly Policy[]): boolean {
  if (policy.definition['ha-sync-mode'] !== 'automatic') return false;
  const current = policies.find(({ vhost, name }) => vhost === policy.vhost && name === policy.name);
  return !isDeepStrictEqual(current, policy);
}

/** The queues that match the policy and have fewer mirrors than it wants; undefined if the broker can't list them. */
export function synchronisation(policy: Policy): Fact<Synchronisation | undefined> {
  const { vhost, pattern, definition } = policy;
  const copies = definition['ha-mode'] === 'exactly' ? definition['ha-params'] : null;
  return read(vhost, pattern, copies);
}

const read = brokerReader<[vhost: string, pattern: string, copies: unknown], Synchronisation>(
  'replication:to_copy',
  { name: 'messages to copy to new mirrors' },
);

/** The warning about it; undefined if there is nothing to copy. */
export function synchronisationWarning(
  policy: Policy,
  found: Synchronisation | undefined,
): string | undefined {
  if (found === undefined || !(found.messages > 0)) return undefined;
  const { queues, messages, bytes } = found;
  const size = `${queues} ${queues === 1 ? 'queue' : 'queues'} with ${messages} messages (${formatSize(bytes, 1000)})`;
  return `the policy ${policy.name} on ${policy.vhost} makes the brokers copy ${size} to new mirrors at once, and a queue does not answer while it is copied; to decide when each queue is copied, set ha_policy_sync_mode: manual`;
}

/** Sets the policy that the brokers' version needs, and removes those that should be absent. */
export const setPolicy: ClusterBody<Vars> = async (cluster, context) => {
  const { host, live, nodes } = cluster;
  const { playHosts, query, warn } = context;
  const own = withExistingLimit(asMigrated(host.vars, live), live);
  if (live?.version) refuse(own, playHosts.length, live.version);
  if (live) refuseIgnoredPolicies(host, live);
  const wanted = compile(own, playHosts.length, live?.version ?? UNKNOWN_VERSION);
  const other = differentVersion(own, playHosts, nodes, wanted);
  if (other !== undefined)
    return warn(
      `the policy ${own.ha_policy_name} is not changed: the brokers run ${live?.version} and ${other}, which need different policies`,
    );
  for (const text of warningsFor(own, playHosts.length, wanted, live)) warn(text);
  const changes = policyChanges(own, wanted, live);
  const copying = live?.running
    ? changes.filter(isSet).filter((each) => startsToSynchronise(each, live.policies ?? []))
    : [];
  for (const text of await Promise.all(
    copying.map(async (each) =>
      synchronisationWarning(each, (await query([host], synchronisation(each))).get(host.name)),
    ),
  ))
    if (text !== undefined) warn(text);
  await warnOfLostMirrors(context, cluster, changes);
  const saved =
    live?.running && removesPolicy(own, live)
      ? definitionsFirst(context, runningMembers(cluster, context.hosts))
      : [];
  const main = (policy: Policy) => tasks(host, own, { ...wanted, policy });
  return [
    ...saved,
    ...(live?.running && live.version
      ? await inAllVhosts(context, host, { ...live, version: live.version }, main)
      : main(wanted.policy)),
    ...resizedPolicies(host, live, playHosts.length),
  ];
};

const isSet = (change: PolicyChange): change is Policy => 'definition' in change;

/** Reports the queues that the policy does not replicate. */
export const reportUnreplicated: ClusterBody<Vars> = async ({ host, live, nodes }, context) => {
  const { playHosts, query, report, warn, check } = context;
  if (!live?.version) return;
  const own = asMigrated(host.vars, live);
  const wanted = compile(own, playHosts.length, live.version);
  const type = differentVersion(own, playHosts, nodes, wanted) ? undefined : wanted.defaultQueueType;
  // Both queries at once take only one round trip when the play looks ahead.
  const [unreplicated, kept] = await Promise.all([
    query([host], unreplicatedQueues(wanted)),
    type && query([host], askKept({ vhost: host.vars.ha_policy_vhost, type })),
  ]);
  const why = kept?.get(host.name);
  if (why !== undefined) warn(why);
  const found = unreplicated.get(host.name);
  // In check mode the previous step has not added the missing members.
  const advice = found && advise(found, check ? { ...wanted, members: 0 } : wanted, live.policies ?? []);
  const ours = [...host.vars.ha_policy_absent, ...variantNames(wanted.policy.name)];
  for (const { name, queue } of found?.rivals ?? [])
    if (!ours.includes(name)) warn(competing(wanted.policy.name, name, queue));
  if (advice) report(advice);
};

/** The policies that the role removes and sets, including the copies in other virtual hosts. */
function policyChanges(
  own: Vars,
  { policy: main }: Compiled,
  live: Live | undefined,
): readonly PolicyChange[] {
  const others = (live?.vhosts ?? []).filter(
    (vhost) => vhost !== main.vhost && !live?.migrated?.includes(vhost),
  );
  return [
    ...own.ha_policy_absent.map((name) => ({ vhost: main.vhost, name })),
    main,
    ...others.map((vhost) => copyOf(main, vhost)),
  ];
}

/** Whether a policy exists that should be absent. */
function removesPolicy(own: Vars, { policies, operatorPolicies }: Live): boolean {
  const exists = (held: Live['policies'], names: readonly string[]) =>
    held?.some(({ vhost, name }) => vhost === own.ha_policy_vhost && names.includes(name)) ?? false;
  return exists(policies, own.ha_policy_absent) || exists(operatorPolicies, own.ha_policy_operator_absent);
}

function tasks(host: HostView, own: Vars, wanted: Compiled): readonly Task[] {
  const { ha_policy_vhost: vhost, ha_policy_name: name } = own;
  const { operator, defaultQueueType: type } = wanted;
  const isUnset = ({ from }: Change) => from !== 'stream';
  return [
    ...own.ha_policy_absent.map((name) => policy({ vhost, name, absent: true })),
    ...own.ha_policy_operator_absent.map((name) => operatorPolicy({ vhost, name, absent: true })),
    madeInCluster(host, policy(wanted.policy), { what: 'policy', vhost, name }),
    ...(operator
      ? [
          madeInCluster(host, operatorPolicy(operator), {
            what: 'parameter',
            vhost,
            component: 'operator_policy',
            name,
          }),
        ]
      : []),
    ...(type
      ? [
          madeInCluster(
            host,
            defaultQueueType({ vhost, type }),
            { what: 'default_queue_type', vhost },
            isUnset,
          ),
        ]
      : []),
  ];
}

/** The version of a broker that needs different policies, such as during an upgrade; undefined if there is none. */
function differentVersion(
  own: Vars,
  playHosts: readonly HostView[],
  nodes: ReadonlyMap<string, Snapshot>,
  wanted: Compiled,
): string | undefined {
  return [...nodes.values()]
    .flatMap(({ live }) => live?.version ?? [])
    .find((version) => !isDeepStrictEqual(compile(own, playHosts.length, version), wanted));
}

/** Warnings about valid settings that may not be intended. */
function warningsFor(own: Vars, nodes: number, wanted: Compiled, live: Live | undefined): readonly string[] {
  const { policy: ours, kind } = wanted;
  const short = kind === 'quorum' ? missingLosses(own, nodes) : 0;
  return [
    ...overlapping(live?.policies ?? [], ours, own.ha_policy_absent).map((other) =>
      competing(ours.name, other),
    ),
    ...(short > 0
      ? [
          `${own.ha_policy_count} mirrors would survive the loss of ${(own.ha_policy_count ?? 1) - 1} nodes, but a quorum queue on ${nodes} nodes survives only ${(wanted.members ?? 1) >> 1}`,
        ]
      : []),
    ...(kind === 'quorum' && own.ha_policy_default_queue_type === 'quorum' && !wanted.defaultQueueType
      ? [
          `RabbitMQ ${live?.version} can't change the default queue type of a virtual host: clients must declare queues with x-queue-type: quorum`,
        ]
      : []),
  ];
}
