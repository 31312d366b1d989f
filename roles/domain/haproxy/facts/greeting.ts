import { defineFact, type Fact, type HostView, lines, sh } from '../../../../lib/index.ts';
import { bracketed } from '../names.ts';
import { haproxySettings, managesHaproxy } from '../settings.ts';

/** Where clients connect. */
export interface Endpoint {
  readonly address: string;
  readonly port: number;
  /** `tcp`: only connect, because the port may need a client's certificate. */
  readonly speaks: 'amqp' | 'amqps' | 'tcp';
}

/** Seconds for the connection and the answer. */
const TIMEOUT = 4;

// A broker answers the protocol header with a method frame (1), or with an alert (21) if it expects TLS.
const GREET = String.raw`exec 3<>"/dev/tcp/$0/$1" || exit 1
header() { printf 'AMQP\0\0\11\1'; }
if [ "$2" = amqp ]; then header >&3
elif [ "$2" = amqps ] && command -v openssl >/dev/null; then
  exec 3< <(exec openssl s_client -quiet -connect "$3" < <(header) 2>/dev/null 3>&-)
  trap 'kill $! 2>/dev/null' EXIT
else exit 0; fi
read -r -n 1 first <&3 2>/dev/null || { echo 'the connection was closed'; exit 1; }
case $first in $'\1' | $'\25') ;; *) echo 'the answer is not AMQP'; exit 1 ;; esac`;

/** As in `192.0.2.200:5673`. */
export function endpointTitle({ address, port }: Pick<Endpoint, 'address' | 'port'>): string {
  return `${bracketed(address)}:${port}`;
}

/** Begins an AMQP connection to all endpoints at the same time. The result has the reason of each failure, by its title. */
export function askGreetings(endpoints: readonly Endpoint[]): Fact<ReadonlyMap<string, string>> {
  return defineFact({
    name: 'AMQP greetings',
    fresh: true,
    script: lines(
      sh`greet() {
  why=$(timeout ${TIMEOUT} bash -c ${GREET} "$@" 2>&1) || printf 'failed %s %s\n' "$4" "\${why##*: }"
}`,
      ...endpoints.map(
        (each) => sh`greet ${each.address} ${each.port} ${each.speaks} ${endpointTitle(each)} &`,
      ),
      sh`wait`,
    ),
    parse: ({ stdout }) =>
      new Map(
        [...stdout.matchAll(/^failed (\S+) ?(.*)$/gm)].map(([, title = '', why]) => [
          title,
          why || `no answer within ${TIMEOUT} s`,
        ]),
      ),
  });
}

/** Whether a proxy accepts clients at this address. */
export function listensOn(proxy: HostView, address: string): boolean {
  const listed = proxy.setting(haproxySettings, 'haproxy_front_addresses');
  const bound = listed.length > 0 ? listed : [proxy.setting(haproxySettings, 'haproxy_front_bind')];
  return bound.some((each) => ['*', '0.0.0.0', '::', address].includes(each));
}

/** The ports for clients that a proxy has, at one address. */
export function endpointsAt(proxy: HostView, address: string): readonly Endpoint[] {
  const port = proxy.setting(haproxySettings, 'haproxy_front_port');
  const tls = proxy.setting(haproxySettings, 'haproxy_tls_port');
  const endpoints: Endpoint[] = [];
  if (!proxy.setting(haproxySettings, 'haproxy_tls_only')) endpoints.push({ address, port, speaks: 'amqp' });
  if (tls !== undefined)
    endpoints.push({ address, port: tls, speaks: managesHaproxy(proxy) ? 'amqps' : 'tcp' });
  return endpoints;
}

/** The virtual addresses for clients. If the proxy listens on only some of them, the others belong to other services. */
export function servedAddresses(proxy: HostView, vips: readonly string[]): readonly string[] {
  const served = vips.filter((vip) => listensOn(proxy, vip));
  return served.length > 0 ? served : vips;
}

/** The endpoints at the virtual addresses. */
export function virtualEndpoints(proxy: HostView, vips: readonly string[]): readonly Endpoint[] {
  return servedAddresses(proxy, vips).flatMap((vip) => endpointsAt(proxy, vip));
}

/** One sentence if any host got no greeting at the endpoint. @param answers of {@link askGreetings}, by host */
export function missingGreeting(
  endpoint: Endpoint,
  answers: ReadonlyMap<string, ReadonlyMap<string, string>>,
): string | undefined {
  const title = endpointTitle(endpoint);
  const failed = [...answers].filter(([, failures]) => failures.has(title));
  if (failed.length === 0) return undefined;
  const reasons = new Set(failed.map(([, failures]) => failures.get(title)));
  const advice = failed.length < answers.size ? '; other hosts get one, so check firewalls and routes' : '';
  return `clients on ${failed.map(([host]) => host).join(', ')} get no AMQP greeting at ${title} (${[...reasons].join(', ')})${advice}`;
}
