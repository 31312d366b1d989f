import { withHosts } from '../domain/per-host.ts';
import { isOfParking } from '../domain/rabbitmq/dead-letters/names.ts';
import { queueTitle } from '../domain/rabbitmq/health/health.ts';
import type { Cluster } from '../domain/rabbitmq/membership/clusters.ts';
import { isRunning, type Live } from '../domain/rabbitmq/node/snapshot.ts';
import { privateAccess, unpackagedText } from '../domain/rabbitmq/node/unpackaged.ts';
import { isTooSmall } from '../domain/rabbitmq/queues/placement.ts';
import { chooseAdministrator } from './administrator.ts';
import { type Front, isProxy } from './proxies/facts.ts';
import { type Adopted, few } from './render.ts';
import type { Seen } from './seen.ts';
import { operatedPolicies, shadowedPolicies } from './shadowed/policies.ts';
import { shadowedSettings } from './shadowed/settings.ts';

/** What a person should know about a cluster, and what its variables don't express. */
export function notesOf(
  seen: Seen,
  cluster: Cluster,
  live: Live,
  unexpressed: { readonly entities: readonly string[]; readonly proxies: readonly string[] },
): Adopted['notes'] {
  return [
    { title: 'site.ts would change this:', lines: changesOf(seen, cluster, live) },
    { title: 'Shadowed: the broker prefers another value.', lines: shadowed(seen, cluster, live) },
    { title: 'Missing in this inventory:', lines: missing(seen, cluster) },
    {
      title: 'Also in the cluster. site.ts does not change it:',
      lines: [...unexpressed.entities, ...settings(seen, cluster)],
    },
    {
      title:
        'Versions. rabbit_version sets the one of new brokers, and upgrade-rolling.ts changes the others:',
      lines: versionsOf(seen, cluster.hosts),
    },
    { title: 'HAProxy and Keepalived:', lines: proxies(seen) },
    {
      title:
        'No variable expresses this. It stays as long as haproxy_install and keepalived_install are keep:',
      lines: unexpressed.proxies,
    },
  ];
}

/** The versions of all programs, and how each is installed. Hosts with the same ones share a line. */
function versionsOf(
  { software, fronts, brokers: nodes }: Seen,
  brokers: readonly string[],
): readonly string[] {
  const products = brokers.flatMap((host) => {
    const { broker, erlang, isErlangPackaged = false } = software.get(host) ?? {};
    const { foreign: unpackaged, live } = nodes.get(host) ?? {};
    const installed = broker ? `${broker.version} from a ${broker.from}` : 'without a package';
    const own = unpackaged && live ? `${live.version} ${unpackagedText(unpackaged)}` : installed;
    const beam = erlang ?? 'of an unknown version';
    return software.has(host)
      ? [
          [
            host,
            `RabbitMQ ${own}, Erlang ${beam} ${isErlangPackaged ? 'from' : 'without'} a package`,
          ] as const,
        ]
      : [];
  });
  const proxies = [...fronts].flatMap(([host, { haproxy, keepalived }]) => {
    const found = [programOf('HAProxy', haproxy), programOf('Keepalived', keepalived)].flat();
    return found.length === 0 ? [] : [[host, found.join(', ')] as const];
  });
  return withHosts([...products, ...proxies]);
}

function programOf(name: string, front: Front | undefined): readonly string[] {
  return front ? [`${name} ${front.version ?? 'of an unknown version'} (${front.program})`] : [];
}

function shadowed({ installations, contents }: Seen, { hosts }: Cluster, live: Live): readonly string[] {
  const queues = contents?.topology.queues.first ?? [];
  const settings = hosts.flatMap((host) => {
    const installation = installations.get(host);
    return installation ? shadowedSettings(installation).map((text) => [host, text] as const) : [];
  });
  const own = (all: Live['policies']) => (all ?? []).filter(({ name }) => !isOfParking(name));
  return [
    ...shadowedPolicies(own(live.policies), queues),
    ...operatedPolicies(own(live.policies), own(live.operatorPolicies), queues),
    ...withHosts(settings),
  ];
}

function missing({ hosts, brokers, fronts }: Seen, cluster: Cluster): readonly string[] {
  const known = cluster.hosts.map((host) => brokers.get(host)?.node);
  return [
    ...cluster.members
      .filter((node) => !known.includes(node))
      .map((node) => `${node} is a member, but no given host has it: add its host to the group brokers`),
    ...hosts
      .filter(({ name }) => !cluster.hosts.includes(name) && !isProxy(fronts.get(name)))
      .map(
        ({ name }) => `${name} ${brokers.has(name) ? 'is not a member of this cluster' : 'did not answer'}`,
      ),
  ];
}

function settings({ installations }: Seen, { hosts }: Cluster): readonly string[] {
  const found = new Map<string, string[]>();
  for (const host of hosts) {
    for (const [file, names] of installations.get(host)?.settings ?? []) {
      if (names.length === 0 && file.endsWith('.conf')) continue;
      const text = names.length === 0 ? `${file} (${termsAdvice(file)})` : `${file}: ${names.join(', ')}`;
      found.getOrInsert(text, []).push(host);
    }
  }
  return [...found].map(([text, on]) => `settings on ${on.join(', ')} in ${text}`);
}

/** How site.ts can manage a file of Erlang terms. */
function termsAdvice(file: string): string {
  const copy = 'to let site.ts manage it, copy it to the controller and set rabbit_config_advanced_file';
  return file.endsWith('/advanced.config') ? copy : `the old format; ${copy}, then delete it on the hosts`;
}

function proxies({ fronts }: Seen): readonly string[] {
  const found = [...fronts].flatMap(([host, { haproxy }]) =>
    haproxy ? [`${host}: HAProxy listens on ${few(haproxy.addresses)}`] : [],
  );
  return found.length > 0
    ? found
    : ['none runs on these hosts. To install them, add hosts to the group proxies: docs/rabbitmq/proxies.md'];
}

/** What `site.ts` changes with the adopted inventory. */
function changesOf(seen: Seen, { hosts }: Cluster, live: Live): readonly string[] {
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
