import { defineFact, type HostView, type StepContext, sh, type Task } from '../../lib/index.ts';
import { clusterAddresses } from '../domain/cluster-address/resolve.ts';
import { epmdSocket } from '../domain/host-names/epmd.ts';
import { askHostsFile, misleadingTemplate } from '../domain/host-names/hosts-file.ts';
import { tooOldForPrivatePorts } from '../domain/host-names/private-ports.ts';
import { byHost } from '../domain/per-host.ts';
import { BROKER_CONFIG, statusOf } from '../domain/role-parts.ts';
import { configSettings } from '../domain/settings/rabbitmq/config.ts';
import { hasPrivateNodePorts } from '../domain/settings/rabbitmq/listeners.ts';
import { isStartSkipped } from './deferred-start.ts';

const askUnconfigured = defineFact({
  name: 'whether the host has no configuration of a broker',
  script: sh`ls -A /etc/rabbitmq 2>/dev/null || :`,
  parse: ({ stdout }) => stdout.trim() === '',
});

/**
 * Erlang's package opens epmd on all addresses, so its private address is set first. That is safe only if the role rabbit-config is
 * certain to turn on the private ports before the broker's first start.
 * @param hosts the hosts without a broker
 */
export async function earlyEpmd(
  context: Pick<StepContext<unknown>, 'query' | 'group'>,
  hosts: readonly HostView[],
): Promise<(host: HostView) => readonly Task[]> {
  const wanted = hosts.filter(
    (host) =>
      hasPrivateNodePorts(host) &&
      isStartSkipped(host) &&
      statusOf(host, BROKER_CONFIG) === 'selected' &&
      host.setting(configSettings, 'rabbit_config_keep').length === 0,
  );
  const [addressed, files, unconfigured, tooOld] = await Promise.all([
    clusterAddresses(context, wanted),
    context.query(wanted, askHostsFile),
    context.query(wanted, askUnconfigured),
    byHost(wanted, (host) => tooOldForPrivatePorts(context, host)),
  ]);
  return (host) => {
    if (!unconfigured.get(host.name) || tooOld.has(host.name)) return [];
    const { address } = addressed(host);
    return misleadingTemplate(host, files.get(host.name), address) ? [] : [epmdSocket({ address })];
  };
}
