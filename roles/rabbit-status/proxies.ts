import { serverName } from '../domain/haproxy/names.ts';
import type { Problem } from './causes.ts';
import { isUp } from './losses.ts';
import { drainedHosts } from './out-of-service.ts';
import type { Seen } from './seen.ts';

/** Proxies that do not answer, and servers that get no clients. */
export function proxyProblems({ proxies, brokers, fronts, outOfService }: Seen): readonly Problem[] {
  const drained = drainedHosts(outOfService).map(serverName);
  return proxies.flatMap((host): Problem | readonly Problem[] => {
    const servers = fronts.get(host)?.servers;
    const relations = { follows: [`proxy ${host}`], explains: [`haproxy ${host}`, 'proxies'] } as const;
    if (!fronts.has(host))
      return {
        text: `the proxy ${host} does not answer`,
        ...relations,
        ...(brokers.includes(host) && { brief: 'omitted' }),
      };
    if (servers === undefined) return { text: `HAProxy of ${host} does not answer`, ...relations };
    return Object.entries(servers)
      .filter(([server, state]) => !isUp(state) && !drained.includes(server))
      .map(([server, state]) => ({
        text: `${host} has ${server} ${state}`,
        follows: [`broker ${server}`],
        brief: { label: `${server} is ${state} in the HAProxy of`, item: host },
      }));
  });
}

/** Where clients get no answer, and why proxies can't take over. */
export function pathProblems({ paths, fronts }: Seen): readonly Problem[] {
  return paths.faults.map((text) => {
    const host = paths.owners?.get(text);
    if (host === undefined) return { text };
    return {
      text,
      follows: [`haproxy ${host}`],
      explains: ['proxies'],
      ...(!fronts.has(host) && { brief: 'omitted' }),
    };
  });
}
