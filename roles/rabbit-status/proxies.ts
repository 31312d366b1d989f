import { BACKEND, isServiceBackend, serverName } from '../domain/haproxy/names.ts';
import { SOCKET } from '../domain/haproxy/paths.ts';
import { splitBrainAdvice } from '../domain/keepalived/vip.ts';
import { reachAgain } from '../domain/rabbitmq/states/explain.ts';
import { type Problem, withStep } from './causes.ts';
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
        next: reachAgain(host),
        ...relations,
        ...(brokers.includes(host) && { brief: 'omitted' }),
      };
    if (servers === undefined)
      return {
        text: `HAProxy of ${host} does not answer`,
        next: `on ${host}, run: systemctl restart haproxy; if that fails, run ts-play site.ts --role haproxy-build`,
        ...relations,
      };
    // Such a proxy answers no client, and gives up the virtual IP.
    const isEmpty = !Object.values(servers).some(isUp);
    return Object.entries(servers)
      .filter(([server, state]) => !isUp(state) && !drained.includes(server))
      .map(([server, state]) => ({
        text: `${host} has ${server} ${state}`,
        next: serverRepair(host, server, state),
        follows: [`broker ${server}`, `link ${host}`],
        explains: isEmpty ? relations.explains : [],
        brief: { label: `${server} is ${state} in the HAProxy of`, item: host },
      }));
  });
}

/** site.ts keeps a state that an operator has set. @param server `backend/server` outside the backend for AMQP */
function serverRepair(host: string, server: string, state: string): string {
  if (state !== 'MAINT' && state !== 'DRAIN')
    return `journalctl -u haproxy on ${host} shows why the check fails: open the broker's ports to ${host}, or run ts-play site.ts if its address, a port or a plugin has changed`;
  const command = `set server ${server.includes('/') ? server : `${BACKEND}/${server}`} state ready`;
  return `on ${host}, run: echo '${command}' | socat - UNIX:${SOCKET} (without socat: systemctl reload haproxy)`;
}

/** A virtual IP that does not have exactly one holder. */
export function vipProblem(address: string, holders: readonly string[], { vrrp }: Seen): Problem {
  return holders.length === 0
    ? {
        text: `${address} is on no host`,
        next: 'run ts-play site.ts --role keepalived-build',
        follows: ['proxies'],
        explains: ['address'],
      }
    : {
        text: `${address} is on ${holders.join(' and ')}`,
        next: vrrp?.faults[0] ?? splitBrainAdvice(vrrp?.proxies ?? []),
      };
}

/** Where clients get no answer, and why proxies can't take over. */
export function pathProblems({ paths, fronts }: Seen): readonly Problem[] {
  return paths.faults.map((text) => {
    const host = paths.owners?.get(text);
    const next =
      paths.steps?.get(text) ??
      "open the port in the firewalls, and check the routes; if HAProxy's configuration differs from the inventory, run ts-play site.ts --role haproxy-build";
    if (host === undefined) return { text, next, follows: ['address', 'cluster', 'links'] };
    return {
      text,
      next,
      follows: [`haproxy ${host}`, 'cluster', 'links'],
      explains: ['proxies'],
      ...(!fronts.has(host) && { brief: 'omitted' }),
    };
  });
}

/** One problem for each HAProxy frontend that accepts no more connections. */
export function fullFrontends({ fronts }: Seen): readonly Problem[] {
  return [...fronts].flatMap(([host, { full = [] }]) =>
    full.map(({ frontend, limit }) =>
      withStep(
        `HAProxy of ${host} has reached its limit of ${limit} connections for ${frontend}, so new clients wait`,
        `close connections, or raise ${settingOf(frontend)}`,
      ),
    ),
  );
}

function settingOf(frontend: string): string {
  if (frontend === BACKEND) return 'haproxy_maxconn';
  return isServiceBackend(frontend) ? 'haproxy_service_maxconn' : "the frontend's maxconn";
}
