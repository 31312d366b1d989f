import {
  defineRole,
  type RoleHost,
  type StepBody,
  type StepContext,
  step,
  type Task,
} from '../../lib/index.ts';
import { brokerConsent } from '../domain/consent/gate.ts';
import { brokerNeeds } from '../domain/firewall/broker.ts';
import { askProtection } from '../domain/firewall/facts.ts';
import { protectionTasks } from '../domain/firewall/step.ts';
import { reachesPrivatePorts } from '../domain/host-names/private-ports.ts';
import { askMade, createdOnHost } from '../domain/ownership/on-host.ts';
import { timesOf } from '../domain/rabbitmq/boot/restarted.ts';
import { configFolder } from '../domain/rabbitmq/install/tarball.ts';
import { balanceSteps } from '../domain/rabbitmq/leaders/steps.ts';
import { clusterOf } from '../domain/rabbitmq/membership/cluster-step.ts';
import { foundingOf } from '../domain/rabbitmq/membership/founding.ts';
import { brokersOf, chooseFounder, founderView } from '../domain/rabbitmq/membership/founding-node.ts';
import { oneCluster } from '../domain/rabbitmq/membership/one-cluster.ts';
import { askPrivatePorts } from '../domain/rabbitmq/network/private-ports.ts';
import { keepingPrevious } from '../domain/rabbitmq/rollback/previous-settings.ts';
import { withFormerPrefix } from '../domain/removed-variables.ts';
import { lastRestarts, postponedRestarts, restartSteps } from '../domain/rolling/brokers/restart-steps.ts';
import { CLUSTER_ROLE } from '../domain/self-contained-steps.ts';
import { hasFastFailover } from '../domain/settings/failover.ts';
import { isGiven } from '../domain/settings/given.ts';
import { configSettings, type Vars } from '../domain/settings/rabbitmq/config.ts';
import { hasPrivatePorts } from '../domain/settings/rabbitmq/listeners.ts';
import { sharedSettings } from '../domain/shared-settings/gate.ts';
import { together } from '../domain/together.ts';
import { advancedTasks, isAdvancedManaged } from './advanced.ts';
import { keepsCertificate, keepsNodeName } from './certificates.ts';
import { keepsClientAuthorities } from './client-authorities.ts';
import { isConfManaged } from './conf.ts';
import { diskLimitFits, fittedReserve } from './disk-limit.ts';
import { migrateEarlierState } from './earlier-releases/migrate.ts';
import { detectorTasks } from './failover/detector.ts';
import { oneTickTime, recoversFromStalls } from './failover/gate.ts';
import { failoverTasks } from './failover/tasks.ts';
import { watchdogTasks, watchedProxies } from './failover/watchdog.ts';
import { noForeignSettings } from './foreign-settings.ts';
import { blank, discovered, type FormationWant } from './formation.ts';
import { initialMembersOf } from './initial-members.ts';
import { envOrder, readEnv } from './inter-node.ts';
import { lintConfig } from './lint.ts';
import { ownFiles } from './own-files.ts';
import { askPartitionFiles, type PartitionFiles } from './partition-files.ts';
import { decide, namesOf } from './partition-step.ts';
import { partitionFiles, partitionsRunning } from './partition-tasks.ts';
import { ADVANCED, CONF, ENV, FAILOVER, INTER_NODE } from './paths.ts';
import { pausedQueues } from './paused-queues.ts';
import { pinnedTypes } from './pinned-types.ts';
import { warningOfPlainProxies } from './plain-proxies.ts';
import { possibleConfig, refuseConfig, versionsOf } from './possible.ts';
import { privatePorts } from './private-ports.ts';
import { reachedByProxies } from './reached.ts';
import { readByBroker } from './read-by-broker.ts';
import { configTasks, readSecrecy } from './tasks.ts';
import { validate } from './validate.ts';

/**
 * The role's own files that the broker reads only when it starts. rabbitmq-env.conf is not one of them: operators edit it,
 * and what needs a restart in it changes only together with the options for TLS between nodes or the file for fast failover.
 */
function startFiles(host: RoleHost<Vars>, files: PartitionFiles | undefined): readonly string[] {
  const { vars: own } = host;
  const hasDetector = files?.detector === 'ours' && hasFastFailover(host);
  return [
    ...(isConfManaged(own) ? [CONF, INTER_NODE] : []),
    ...(isAdvancedManaged(own) || isAdvancedEmptied(own, files) || hasDetector ? [ADVANCED] : []),
    ...(hasFastFailover(host) ? [FAILOVER] : []),
  ];
}

/** The default queue type that rabbitmq.conf results in, if a variable sets it or the file loses it. */
function newQueueType(
  own: Vars,
  files: PartitionFiles | undefined,
): Vars['rabbit_config_default_queue_type'] {
  const isRemoved = files?.hasQueueType && !('default_queue_type' in own.rabbit_config_settings);
  return own.rabbit_config_default_queue_type ?? (isRemoved ? 'classic' : undefined);
}

/** The files as fast failover has to see them: an advanced.config that loses its settings is free for the failure detector. */
function withFreed(
  hosts: readonly RoleHost<Vars>[],
  files: ReadonlyMap<string, PartitionFiles>,
): ReadonlyMap<string, PartitionFiles> {
  const all = new Map(files);
  for (const host of hosts) {
    const found = files.get(host.name);
    if (found === undefined || !isAdvancedEmptied(host.vars, found)) continue;
    if (detectorTasks(host, undefined).length === 0) continue;
    all.set(host.name, {
      ...found,
      detector: 'ours',
      written: found.written?.filter((path) => path !== ADVANCED) ?? [],
    });
  }
  return all;
}

async function writeConfiguration(context: StepContext<Vars>) {
  const { hosts, playHosts, query } = context;
  // In parallel, so that all facts arrive in one round trip.
  const [nodes, found, tls, secrecy, proxies, portsOf, withReserve] = await Promise.all([
    brokersOf(context),
    query(playHosts, askPartitionFiles),
    query(hosts, readEnv),
    query(hosts, readSecrecy),
    watchedProxies(context),
    privatePorts(context),
    fittedReserve(context),
    // For the tasks that follow.
    query(hosts, askMade),
    query(hosts, askProtection),
  ]);
  const files = withFreed(hosts, found);
  const managed = hosts.filter(({ vars }) => isConfManaged(vars));
  // New listeners and peer discovery need their ports before the role rabbit-join runs.
  const protection = await protectionTasks(context, brokerNeeds, managed);
  const versions = await versionsOf(context, nodes);
  refuseConfig(managed, nodes, tls, versions);
  const names = namesOf(nodes);
  const partitions = decide(context, nodes, files, versions);
  const failover = failoverTasks(context, nodes, files);
  // Virtual hosts belong to the whole cluster, so one running member is enough.
  const actor = (await clusterOf(context, hosts))?.host.name;
  return (host: RoleHost<Vars>) => {
    const { name, vars: own } = host;
    const present = files.get(name);
    const advanced = advancedTasks(own, isAdvancedEmptied(own, present));
    const first = startFiles(host, present).length > 0 ? [configFolder(host), ...advanced] : [];
    const plan = partitions.get(name) ?? {};
    const rest = [
      ...watchdogTasks(host, present, plan.pauses, proxies, initialMembersOf(host, playHosts, present)),
      ...(tls.get(name) ? envOrder() : []),
      ...(failover.get(name) ?? []),
    ];
    const type = name === actor ? newQueueType(own, present) : undefined;
    const ports = portsOf(host);
    const before = { hasInterNode: tls.get(name) ?? false, hasSecrets: secrecy.get(name) ?? false };
    const tasks = isConfManaged(own)
      ? [
          ...protection(host),
          ...first,
          ...ports.tasks,
          ...(type === undefined ? [] : [pinnedTypes({ type })]),
          // Only these lines of rabbitmq-env.conf need a restart.
          ...keepingPrevious(
            [INTER_NODE, ENV],
            createdOnHost(
              host,
              warningOfPlainProxies(
                host,
                context,
                configTasks(withReserve(name, ports.vars), names, before, plan),
              ),
              /\.pem$/,
            ),
          ),
          ...rest,
        ]
      : [...first, ...partitionFiles(plan), ...partitionsRunning(plan), ...rest];
    return keepingPrevious([CONF, ADVANCED], tasks);
  };
}

/** Configures brokers: rabbitmq.conf, TLS, and cluster formation by peer discovery. */
export const rabbitConfig = defineRole({
  ...configSettings,
  ...CLUSTER_ROLE,
  removedVars: withFormerPrefix('broker_', configSettings),
  description:
    'Configures brokers: rabbitmq.conf, TLS for clients and between nodes, cluster formation by peer discovery.',
  validate,
  lint: lintConfig,
  gates: [
    // Other roles have these gates too, and a play checks the same object only once.
    ...oneCluster,
    reachesPrivatePorts,
    sharedSettings,
    ownFiles,
    readByBroker,
    noForeignSettings,
    possibleConfig,
    reachedByProxies,
    oneTickTime,
    recoversFromStalls,
    keepsCertificate,
    keepsNodeName,
    keepsClientAuthorities,
    diskLimitFits,
    brokerConsent(pausedQueues),
  ],
  steps: [
    // Before the files are written: a broker that starts later reads them anyway and needs no restart.
    step('clear empty brokers for peer discovery', formationStep(blank)),
    step('write the configuration', together(migrateEarlierState, writeConfiguration)),
    ...restartSteps<Vars>(async (host, context) => {
      const [found, ports] = await Promise.all([
        context.query([host], askPartitionFiles),
        context.query([host].filter(hasPrivatePorts), askPrivatePorts),
      ]);
      const files = startFiles(host, found.get(host.name));
      const isMisplaced = hasPrivatePorts(host) && !!ports.get(host.name)?.misplaced.length;
      const times = isMisplaced ? (await context.query([host], timesOf(files))).get(host.name) : undefined;
      const sockets = times && { misplacedSince: times.started };
      return files.length > 0 ? { what: 'configuration', files, ...sockets } : undefined;
    }),
    step('form the cluster by peer discovery', formationStep(discovered)),
    ...balanceSteps<Vars>(false),
  ],
});

/** Updates only the settings that depend on the number of brokers, such as the partition handling, when a playbook changes that number. */
export const rabbitPartitions = defineRole({
  ...configSettings,
  ...CLUSTER_ROLE,
  name: 'rabbit-partitions',
  description: 'Sets how brokers handle network partitions, depending on their number.',
  steps: [
    step(
      'set the partition handling',
      together(migrateEarlierState, async (context) => {
        const { playHosts, query } = context;
        const [nodes, files, proxies] = await Promise.all([
          brokersOf(context),
          query(playHosts, askPartitionFiles),
          watchedProxies(context),
        ]);
        const partitions = decide(context, nodes, files);
        // The default of rabbit_failover also depends on the number of brokers. Turning it off needs no restart.
        const slowed = context.hosts.filter(
          (host) => !isGiven(host, 'rabbit_failover') && !hasFastFailover(host),
        );
        const failover = failoverTasks({ ...context, hosts: slowed }, nodes, files);
        return (host) => {
          const plan = partitions.get(host.name) ?? {};
          const members = initialMembersOf(host, playHosts, files.get(host.name));
          const watchdog = watchdogTasks(host, files.get(host.name), plan.pauses, proxies, members);
          return [
            ...partitionFiles(plan),
            ...partitionsRunning(plan),
            ...watchdog,
            ...(failover.get(host.name) ?? []),
          ];
        };
      }),
    ),
  ],
});

/**
 * Performs the restarts that {@link rabbitConfig} postponed because another broker was stopped or had lost its disk.
 * Belongs after the roles that bring that member and its copies of queues back.
 */
export const rabbitRestarts = defineRole({
  ...configSettings,
  ...CLUSTER_ROLE,
  name: 'rabbit-restarts',
  description: 'Restarts brokers for changed settings, if that had to wait until the cluster was complete.',
  steps: [...postponedRestarts<Vars>(), ...balanceSteps<Vars>(false)],
});

/**
 * Performs the broker restarts that had to wait until the proxies switched to a new address, port or PROXY protocol
 * setting. Belongs in a play on the brokers after the one that configures the proxies.
 */
export const rabbitLastRestarts = defineRole({
  ...configSettings,
  ...CLUSTER_ROLE,
  name: 'rabbit-last-restarts',
  runsWith: [configSettings.name],
  description: 'Restarts brokers for changed settings, if that had to wait until the proxies had changed.',
  steps: [...lastRestarts<Vars>(), ...balanceSteps<Vars>(false)],
});

function formationStep(task: (want: FormationWant) => Task): StepBody<Vars> {
  return async (context) => {
    const { hosts, playHosts } = context;
    if (!hosts.some(({ vars: own }) => own.rabbit_config_peer_discovery !== undefined)) return;
    const nodes = await brokersOf(context);
    const founding = foundingOf(playHosts);
    const founder = chooseFounder(nodes, founding)?.node;
    if (founder === undefined) return;
    return ({ name, vars: own }) =>
      own.rabbit_config_peer_discovery === undefined
        ? []
        : [task({ host: name, founder: founderView(founder), harmlessUsers: founding.harmless(name) })];
  };
}

/**
 * Whether ts-play wrote an advanced.config that no variable needs any more. It loses its settings, but stays: its change time tells
 * the next step, or the next run, that the broker has to restart.
 */
function isAdvancedEmptied(own: Vars, files: PartitionFiles | undefined): boolean {
  return (
    !isAdvancedManaged(own) &&
    !own.rabbit_config_keep.includes(ADVANCED) &&
    files?.written?.includes(ADVANCED) === true
  );
}
