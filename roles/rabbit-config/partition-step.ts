import type { StepContext } from '../../lib/index.ts';
import { withHosts } from '../domain/per-host.ts';
import { clustersOf, foundingCluster } from '../domain/rabbitmq/membership/clusters.ts';
import { foundingOf } from '../domain/rabbitmq/membership/founding.ts';
import { knownMembers, type Snapshot } from '../domain/rabbitmq/node/snapshot.ts';
import { partitionHandlingOf, type Vars } from '../domain/settings/rabbitmq/config.ts';
import { isWatchdogAllowed } from '../domain/settings/watchdog.ts';
import { compareVersions } from '../domain/versions.ts';
import { isConfManaged } from './conf.ts';
import { KEY, type PartitionFiles } from './partition-files.ts';
import { explicitValue, type PartitionPlan, type PartitionView, plans, withOutcome } from './partitions.ts';
import { CONF, DROP_INS } from './paths.ts';

const VARIABLE = 'rabbit_config_partition_handling in the inventory';

type Context = Pick<StepContext<Vars>, 'hosts' | 'playHosts' | 'warn'>;

/** All known brokers, also those that don't answer now: they must not change the configuration of the others. */
export function namesOf(nodes: ReadonlyMap<string, Snapshot>): readonly string[] {
  return [...new Set([...nodes.values()].flatMap((node) => [node.node, ...knownMembers(node)]))].sort();
}

/**
 * The number of brokers in the cluster after this run: its members, and the brokers of this run that join it. A host that is only
 * listed doesn't count: with `pause_minority`, a cluster of two would pause during each restart.
 */
function sizeAfterRun(
  { hosts, playHosts }: Pick<Context, 'hosts' | 'playHosts'>,
  nodes: ReadonlyMap<string, Snapshot>,
): number {
  const founding = foundingOf(playHosts);
  const members = foundingCluster(clustersOf(nodes, founding), founding)?.members ?? [];
  return new Set([...members, ...hosts.flatMap(({ name }) => nodes.get(name)?.node ?? [])]).size;
}

/** Plans the partition handling of each host, and emits warnings about it. */
export function decide(
  { hosts, playHosts, warn }: Context,
  nodes: ReadonlyMap<string, Snapshot>,
  files: ReadonlyMap<string, PartitionFiles>,
  versions?: ReadonlyMap<string, string>,
): ReadonlyMap<string, PartitionPlan> {
  const own = new Map(hosts.map(({ name, vars }) => [name, vars]));
  const views = playHosts.flatMap((host): readonly PartitionView[] => {
    const { name } = host;
    const live = nodes.get(name)?.live;
    if (isKhepriOnly(live?.version ?? versions?.get(name))) return [];
    return [
      {
        name,
        own: own.get(name),
        configured: partitionHandlingOf(host)?.value,
        configFiles: files.get(name),
      },
    ];
  });
  const count = sizeAfterRun({ hosts, playHosts }, nodes);
  const decided = plans(views, count);
  for (const text of adviceOf(views, decided)) warn(text);
  const outcomes = new Map(views.map((view) => [view.name, withOutcome(view, decided.get(view.name) ?? {})]));
  for (const host of hosts) {
    const { name } = host;
    const env = files.get(name)?.env;
    if (env !== undefined && isWatchdogAllowed(host))
      warn(
        `${name} reads ${env}, which ts-play does not edit: its watchdog ends with each restart, so run this again after a restart`,
      );
  }
  return outcomes;
}

/** RabbitMQ 4.3 and later keep their metadata only in Khepri, which ignores the setting: the majority continues. */
function isKhepriOnly(version: string | null | undefined): boolean {
  return typeof version === 'string' && version !== '' && compareVersions(version, '4.3') >= 0;
}

/** Warnings about the partition handling of the brokers. */
export function adviceOf(
  views: readonly PartitionView[],
  plans: ReadonlyMap<string, PartitionPlan>,
): readonly string[] {
  const warnings = views.flatMap((view) => ofHost(view, plans.get(view.name) ?? {}));
  const explicit = views.flatMap((view) => {
    const value = explicitValue(view);
    return value === undefined ? [] : [[view.name, `${KEY} = ${value}`] as const];
  });
  const values = withHosts(explicit);
  if (values.length <= 1) return warnings;
  return [
    `the brokers of one cluster have different settings for network partitions: ${values.join('; ')}; set one for all of them: ${VARIABLE}`,
    ...warnings,
  ];
}

function ofHost(view: PartitionView, plan: PartitionPlan): readonly string[] {
  const { name, own, configFiles } = view;
  if (plan.unread) {
    return [
      `${name} reads ${configFiles?.elsewhere} instead of ${DROP_INS}, so its partition handling was not changed: set ${KEY} there, or set ${VARIABLE}`,
    ];
  }
  const lost =
    own && isConfManaged(own) ? configFiles?.files.find(({ path }) => path === CONF)?.value : undefined;
  const from = plan.running ?? 'ignore';
  if (lost === undefined || lost === from || explicitValue(view) !== undefined) return [];
  return [
    `${CONF} of ${name} has ${KEY} = ${lost}, which is lost because the whole file is replaced: the new value is ${from}; to keep the old one, set ${VARIABLE}`,
  ];
}
