// What an interrupted site.ts or scale-out.ts has not set up yet.
import { defineFact, type HostView, type StepContext, sh } from '../../lib/index.ts';
import { BACKEND, serverName } from '../domain/haproxy/names.ts';
import { CONFIG } from '../domain/haproxy/paths.ts';
import { isElsewhere } from '../domain/host-names/epmd.ts';
import { byHost } from '../domain/per-host.ts';
import { isAlone } from '../domain/rabbitmq/node/snapshot.ts';
import { SITE } from '../domain/rabbitmq/states/explain.ts';
import { backendsOf, managesHaproxy } from '../domain/settings/haproxy.ts';
import type { Problem, Subject } from './causes.ts';
import type { Seen } from './seen.ts';

const askSetUp = defineFact({
  name: 'whether HAProxy is set up',
  script: sh`grep -qsx ${`listen ${BACKEND}`} ${CONFIG} && systemctl is-enabled -q haproxy || echo no`,
  parse: ({ stdout }) => stdout !== 'no',
});

/** For each proxy that ts-play configures: the brokers for which it has no server. */
export function missingServers(
  context: Pick<StepContext<unknown>, 'query' | 'group'>,
  proxies: readonly HostView[],
  fronts: Seen['fronts'],
): Promise<ReadonlyMap<string, readonly string[]>> {
  return byHost(proxies.filter(managesHaproxy), async (proxy) => {
    const [front, brokers] = [fronts.get(proxy.name), backendsOf(proxy, context).map(({ name }) => name)];
    if (front === undefined) return undefined;
    if (front.servers === undefined)
      return (await context.query([proxy], askSetUp)).get(proxy.name) === false ? brokers : undefined;
    // A configuration from before ts-play may have other names for the servers.
    const servers = Object.keys(front.servers).filter((name) => !name.includes('/'));
    return servers.length < brokers.length
      ? brokers.filter((name) => !servers.includes(serverName(name)))
      : undefined;
  });
}

export function unfinishedProblems(seen: Seen): readonly Problem[] {
  const ofProxies = [...(seen.missingServers ?? [])].map(([host, brokers]): Problem => {
    const isSetUp = seen.fronts.get(host)?.servers !== undefined;
    return {
      text: `HAProxy of ${host} ${isSetUp ? `has no server for ${brokers.join(', ')}` : 'is not set up'}`,
      next: SITE,
      follows: isSetUp ? ['setup', 'brokers'] : ['setup'],
      explains: isSetUp ? [] : [`proxy ${host}`, `haproxy ${host}`, 'proxies', 'address'],
    };
  });
  return [...unformedCluster(seen), ...misplacedPorts(seen), ...ofProxies];
}

function misplacedPorts({ privatePorts }: Seen): readonly Problem[] {
  return [...(privatePorts ?? [])].flatMap(([host, ports]): Problem | [] => {
    if (ports === undefined) return [];
    const { recorded, hasEpmdUnit, epmd, bound, isUnreachable, misplaced } = ports;
    if (isUnreachable)
      return {
        text: `the broker of ${host} listens on ${bound}, which is no longer the address of its host name`,
        next: SITE,
        explains: [`state ${host}`, 'links'],
      };
    const isEpmdWrong = hasEpmdUnit && recorded !== undefined && isElsewhere(ports, recorded);
    const sockets = [...(isEpmdWrong ? epmd.map((address) => `${address}:4369`) : []), ...misplaced];
    if (sockets.length === 0) return [];
    return {
      text: `private ports of ${host} listen on other addresses than configured: ${sockets.join(', ')}`,
      next: SITE,
      follows: ['setup', 'brokers'],
    };
  });
}

function unformedCluster({ states }: Seen): readonly Problem[] {
  const all = [...states.values()];
  const isNew = all.every(
    ({ state, snapshot }) =>
      snapshot && isAlone(snapshot) && ['unjoined', 'booting', 'serving'].includes(state),
  );
  if (!isNew || all.length < 2 || all.every(({ state }) => state === 'booting')) return [];
  const ofBrokers = [...states.keys()].map((host): Subject => `state ${host}`);
  return [
    {
      text: 'the brokers have not formed a cluster yet',
      next: SITE,
      explains: ['setup', 'cluster', 'brokers', 'proxies', 'address', ...ofBrokers],
    },
  ];
}
