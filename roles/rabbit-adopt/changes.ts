import { withHosts } from '../domain/per-host.ts';
import { queueTitle } from '../domain/rabbitmq/health/health.ts';
import type { Cluster } from '../domain/rabbitmq/membership/clusters.ts';
import { isRunning, type Live } from '../domain/rabbitmq/node/snapshot.ts';
import { privateAccess } from '../domain/rabbitmq/node/unpackaged.ts';
import { isTooSmall } from '../domain/rabbitmq/queues/placement.ts';
import { chooseAdministrator } from './administrator.ts';
import { few } from './render.ts';
import type { Seen } from './seen.ts';

/** What `site.ts` changes with the adopted inventory. */
export function changesOf(seen: Seen, { hosts }: Cluster, live: Live): readonly string[] {
  const { name, exists } = chooseAdministrator(live);
  const health = hosts.map((host) => seen.health.get(host)).find((each) => each?.queues);
  const small = health?.queues?.filter((queue) => isTooSmall(queue, health.members.length)) ?? [];
  const ofProxies = [...seen.fronts].flatMap(([host, { haproxy, keepalived }]) =>
    haproxy?.isOwn || keepalived?.isOwn
      ? [[host, 'the proxy is reloaded if an earlier release of ts-play configured it'] as const]
      : [],
  );
  return [
    ...withHosts([
      ...hosts.flatMap((host) => changesOn(host, seen).map((text) => [host, text] as const)),
      ...ofProxies,
    ]),
    ...(exists ? [] : [`the administrator ${name} is created`]),
    ...(small.length > 0 ? [`these queues get their missing members: ${few(small.map(queueTitle))}`] : []),
    "missing entries for the brokers' names are added to /etc/hosts, unless you set rabbit_hosts_entries: false",
    'automatic updates no longer restart the brokers, unless you set rabbit_automatic_updates: keep',
  ];
}

function changesOn(host: string, { brokers, installations }: Seen): readonly string[] {
  const node = brokers.get(host);
  const { cookieAccess, isCookieWeak, watchdog } = installations.get(host) ?? {};
  const access = cookieAccess && privateAccess(cookieAccess, node?.foreign);
  return [
    !(node && isRunning(node)) && 'the broker is started',
    access !== cookieAccess && `the Erlang cookie gets ${access} instead of ${cookieAccess}`,
    isCookieWeak === true &&
      'the weak Erlang cookie is replaced without a restart, unless you set erlang_cookie',
    !node?.foreign &&
      `the watchdog is ${watchdog ? 'updated' : 'installed'} without a restart, unless you set rabbit_watchdog: false`,
  ].filter((text) => text !== false);
}
