import { setTimeout as sleep } from 'node:timers/promises';
import type { HostView, StepContext } from '../../lib/index.ts';
import { connectionInfo, connectionLines } from '../domain/client-test/connection-info.ts';
import { findingsOf, tryClients } from '../domain/client-test/try-clients.ts';
import { clusterAddresses } from '../domain/cluster-address/resolve.ts';
import { haproxySettings } from '../domain/settings/haproxy.ts';
import { configSettings } from '../domain/settings/rabbitmq/config.ts';
import { hasPrivatePorts } from '../domain/settings/rabbitmq/listeners.ts';

/** Milliseconds between two tries. */
const PAUSE = 2000;

/**
 * Tries clients until none fails, and warns of what is doubtful. If they work, reports how to connect.
 * @param seconds for HAProxy to notice which brokers are up
 * @returns why clients fail, one sentence each
 */
export async function awaitClients<V>(context: StepContext<V>, seconds: number): Promise<readonly string[]> {
  const { hosts, group, warn } = context;
  const groupsOf = (all: readonly HostView[], name: (host: HostView) => string) =>
    [...new Set(all.map(name))].flatMap((each) => group(each));
  const proxies = groupsOf(context.playHosts, ({ setting }) =>
    setting(configSettings, 'rabbit_config_proxy_group'),
  );
  const backends = groupsOf(proxies, ({ setting }) => setting(haproxySettings, 'haproxy_backend_group'));
  const has = (all: readonly HostView[], host: HostView) => all.some(({ name }) => name === host.name);
  const scope = {
    brokers: hosts.filter((host) => has(backends, host) || !has(proxies, host)),
    proxies,
    configured: new Set(hosts.map(({ name }) => name)),
  };
  const until = performance.now() + seconds * 1000;
  for (;;) {
    const isLast = performance.now() >= until;
    const { ports, omissions } = await tryClients(context, scope);
    const broken = findingsOf(ports, 'broken');
    if (broken.length === 0 || isLast) {
      for (const text of [...omissions, ...findingsOf(ports, 'doubt')]) warn(text);
      const brokers = backends.length > 0 ? backends : clusterOf(context);
      const info =
        broken.length === 0 &&
        connectionInfo(
          brokers,
          proxies,
          await clusterAddresses(context, brokers.filter(hasPrivatePorts), 'ssh'),
        );
      if (info)
        context.report({ title: 'how to connect', text: connectionLines(info).join('\n'), data: info });
      return broken;
    }
    await sleep(PAUSE);
  }
}

/** The brokers of a cluster without proxies. The play of drain.ts has only the broker that clients must not use. */
function clusterOf<V>({ playHosts, group }: StepContext<V>): readonly HostView[] {
  const brokers = group('brokers');
  return playHosts.every((host) => brokers.some(({ name }) => name === host.name)) ? brokers : playHosts;
}
