import {
  defineFact,
  type Fact,
  type HostView,
  type Script,
  type Secret,
  type StepContext,
  secret,
  sh,
} from '../../../../lib/index.ts';
import { byHost } from '../../per-host.ts';
import { haproxySettings, managesHaproxy } from '../../settings/haproxy.ts';
import { BACKEND, bracketed, isServiceBackend } from '../names.ts';
import { socketCommand } from '../socket.ts';

/** The state of a proxy: its servers with their status, such as `UP`, and the host's IPv4 addresses. */
export interface ProxyHost {
  /** Undefined when HAProxy did not answer. */
  readonly servers: Readonly<Record<string, string>> | undefined;
  readonly addresses: readonly string[];
  /** The frontends that have reached their connection limit, if any. */
  readonly full?: readonly { readonly frontend: string; readonly limit: number }[];
}

/** The stats page of a proxy. The login is `user:password`. */
export interface StatsPage {
  /** An address at which the proxy itself reaches the page. */
  readonly address: string;
  readonly port: number;
  readonly uri: string;
  readonly login: Secret;
}

/** Reads the CSV of the stats page with bash, because not every host has curl. The password is sent only to stdin. */
function readPage({ address, port, uri, login }: StatsPage): Script {
  const basic = secret(Buffer.from(login.reveal()).toString('base64'));
  const request = secret`GET ${uri};csv HTTP/1.0\r\nHost: localhost\r\nAuthorization: Basic ${basic}\r\n\r\n`;
  return sh`printf '%s' ${request} | timeout 10 bash -c 'exec 3<>"/dev/tcp/$0/$1" || exit 1
cat >&3
cat <&3' ${address} ${port} 2>/dev/null`;
}

const addresses = sh`ip -o -4 addr show | sed -n 's/^.* inet \([0-9.]*\).*/address=\1/p'`;

/** @param isWanted selects servers by their address, which is empty if HAProxy does not show it. Default: ours, by their names alone */
function parseState(stdout: string, isWanted?: (address: string) => boolean): ProxyHost {
  const rows = (word: string) =>
    stdout.split('\n').flatMap((row) => (row.startsWith(`${word}=`) ? [row.slice(word.length + 1)] : []));
  const table = rows('csv').map((row) => row.split(','));
  const columns = table.find(([first]) => first === '# pxname');
  const cell = (row: readonly string[], name: string) => row[columns?.indexOf(name) ?? -1];
  const isUp = (server: string) =>
    table.some((row) => row[0] === BACKEND && row[1] === server && cell(row, 'status') === 'UP');
  const servers = table
    .filter(([proxy, name]) => proxy && name && !/^(# pxname|FRONTEND|BACKEND|svname)$/.test(name))
    .filter((row) => row.length > 20 && (isWanted?.(cell(row, 'addr') ?? '') ?? true))
    .flatMap((row) => {
      const [proxy, server] = row;
      const state = cell(row, 'status');
      if (server === undefined || state === undefined) return [];
      // A server for another protocol is listed only with a problem of its own.
      if (isServiceBackend(proxy ?? ''))
        return state.startsWith('UP') || !isUp(server) ? [] : [[`${proxy}/${server}`, state] as const];
      return [[isWanted ? `${proxy}/${server}` : server, state] as const];
    });
  const full = table.flatMap((row) => {
    const [frontend = '', kind] = row;
    const limit = Number(cell(row, 'slim'));
    return kind === 'FRONTEND' && limit > 0 && Number(cell(row, 'scur')) >= limit ? { frontend, limit } : [];
  });
  return {
    ...(full.length > 0 && { full }),
    servers: columns === undefined ? undefined : Object.fromEntries(servers),
    addresses: rows('address'),
  };
}

/**
 * The state of a HAProxy, from its runtime socket, or else from its stats page. Of one that ts-play does not configure only the
 * AMQP servers count, as `backend/server`.
 */
function askProxy(proxy: HostView): Fact<ProxyHost> {
  const port = proxy.setting(haproxySettings, 'haproxy_backend_port');
  const isWanted = (address: string) => address === '' || isAmqp(address, port);
  return defineFact({
    name: 'state of the proxy',
    fresh: true,
    // A HAProxy that hangs (124) would not serve its page either.
    script: sh`${addresses}
csv=$(timeout 5 sh -c ${socketCommand(sh`show stat`).toString()} 2>/dev/null)
case $?$csv in 124* | *pxname*) ;; *) csv=$( ${readPage(statsPageOf(proxy))} ) ;; esac
printf '%s\n' "$csv" | sed 's/^/csv=/'`,
    parse: ({ stdout }) => parseState(stdout, managesHaproxy(proxy) ? undefined : isWanted),
  });
}

function isAmqp(address: string, port: number): boolean {
  return [5671, 5672, port].some((each) => address.endsWith(`:${each}`));
}

/** The stats page of a proxy, from the host's variables. */
export function statsPageOf(host: HostView): StatsPage {
  const user = host.setting(haproxySettings, 'haproxy_stats_user');
  const password = host.setting(haproxySettings, 'haproxy_stats_password');
  const bind = host.setting(haproxySettings, 'haproxy_stats_bind') ?? '*';
  return {
    address: ['*', '0.0.0.0'].includes(bind) ? '127.0.0.1' : bind,
    port: host.setting(haproxySettings, 'haproxy_stats_port'),
    uri: host.setting(haproxySettings, 'haproxy_stats_uri'),
    login: secret(password === undefined ? `${user}:` : `${user}:${password.reveal()}`),
  };
}

/** The URL and user of the stats page, for display. Undefined for a HAProxy that ts-play does not configure. */
export function statsPageUrl(host: HostView, clusterAddress = host.address): string | undefined {
  if (!managesHaproxy(host)) return undefined;
  const { port, uri } = statsPageOf(host);
  const bind = host.setting(haproxySettings, 'haproxy_stats_bind');
  const address = bind === '*' ? host.address : (bind ?? clusterAddress);
  return `http://${bracketed(address)}:${port}${uri}, user ${host.setting(haproxySettings, 'haproxy_stats_user')}`;
}

/** Queries the state of each proxy. Proxies that don't answer are missing from the result. */
export function askStatsPages(
  { query }: Pick<StepContext<unknown>, 'query'>,
  proxies: readonly HostView[],
): Promise<ReadonlyMap<string, ProxyHost>> {
  return byHost(proxies, async (proxy) => (await query([proxy], askProxy(proxy))).get(proxy.name));
}
