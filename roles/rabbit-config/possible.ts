import type { Gate, StepContext } from '../../lib/index.ts';
import { failedError } from '../domain/errors.ts';
import { OPEN_NODE_PORTS, tooOldForPrivatePorts } from '../domain/host-names/private-ports.ts';
import { byHost, withHosts } from '../domain/per-host.ts';
import { askInstalled } from '../domain/rabbitmq/install/installed.ts';
import { brokersOf } from '../domain/rabbitmq/membership/founding-node.ts';
import type { Snapshot } from '../domain/rabbitmq/node/snapshot.ts';
import { can } from '../domain/rabbitmq/versions/capabilities.ts';
import type { Vars } from '../domain/settings/rabbitmq/config.ts';
import { joinSettings } from '../domain/settings/rabbitmq/join.ts';
import { hasPrivateNodePorts } from '../domain/settings/rabbitmq/listeners.ts';
import { plainVersion } from '../domain/versions.ts';
import { hostsWithConf } from './conf.ts';
import { readEnv, refuseMixture } from './inter-node.ts';

/** The running brokers can get the configuration in the variables. */
export const possibleConfig: Gate = {
  name: 'the brokers support the configuration',
  at: ['preflight'],
  async check(context) {
    const managed = hostsWithConf(context);
    if (managed.length === 0) return [];
    const [nodes, tls, tooOld] = await Promise.all([
      brokersOf(context),
      context.query(managed, readEnv),
      byHost(managed.filter(hasPrivateNodePorts), (host) => tooOldForPrivatePorts(context, host)),
    ]);
    refuseConfig(managed, nodes, tls);
    return withHosts(tooOld).map((why) => `${why}: upgrade RabbitMQ, or ${OPEN_NODE_PORTS}`);
  },
};

/**
 * Refuses what the running brokers don't support, or can't change while they run.
 * @param tls whether each host has TLS between nodes
 * @throws PlayError
 */
export function refuseConfig(
  managed: readonly { readonly name: string; readonly vars: Vars }[],
  nodes: ReadonlyMap<string, Snapshot>,
  tls: ReadonlyMap<string, boolean>,
  versions?: ReadonlyMap<string, string>,
): void {
  for (const { name, vars: own } of managed) {
    refuseOld(name, own, nodes.get(name)?.live?.version ?? versions?.get(name));
    refuseMixture(name, nodes.get(name), tls.get(name) ?? false, own.rabbit_config_tls_inter_node);
  }
}

/** @throws PlayError if the broker is too old for a wanted setting. A broker of unknown version is not checked. */
export function refuseOld(host: string, own: Vars, version: string | null | undefined): void {
  if (!version) return;
  if (own.rabbit_config_mqtt_queue_type === 'quorum' && !can(version, 'mqttQueueType')) {
    throw failedError(`RabbitMQ ${version} can't change the queue type of MQTT sessions`, {
      why: 'before 3.12, devices with an existing session could no longer subscribe',
      next: 'remove rabbit_config_mqtt_queue_type; on this version, a policy that mirrors queues also replicates the sessions',
      where: { host },
    });
  }
  const [major = 0, minor = 0] = version.split('.').map(Number);
  if (major > 3 || minor >= 13) return;
  const given = Object.entries({ ...own.rabbit_config_settings, ...own.rabbit_config_secret_settings });
  const [cut] =
    given.find(([, value]) => /^'.*#/.test(typeof value === 'string' ? value : value.reveal())) ?? [];
  if (cut !== undefined) {
    throw failedError(`RabbitMQ ${version} would read the value of ${cut} only up to its #`, {
      why: 'this version has no quotes in rabbitmq.conf',
      next: 'choose a value without #, or set it in rabbit_config_advanced',
      where: { host },
    });
  }
  if (own.rabbit_config_default_queue_type === undefined) return;
  throw failedError(`RabbitMQ ${version} has no default_queue_type in rabbitmq.conf`, {
    why: 'the setting exists since 3.13, and a broker does not start with an unknown setting',
    next: 'remove rabbit_config_default_queue_type, and set default_queue_type for each virtual host (role rabbit-entities)',
    where: { host },
  });
}

/** The installed versions of the stopped brokers, by host. */
export function versionsOf({ hosts, query }: StepContext<Vars>, nodes: ReadonlyMap<string, Snapshot>) {
  const stopped = hosts.filter((host) => !nodes.get(host.name)?.live);
  return byHost(stopped, async (host) => {
    const [name = ''] = host.setting(joinSettings, 'rabbit_packages');
    const broker = (await query([host], askInstalled(name))).get(host.name)?.broker;
    return broker && plainVersion(broker.version);
  });
}
