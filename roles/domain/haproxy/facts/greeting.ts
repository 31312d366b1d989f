import { defineFact, type Fact, type HostView } from '../../../../lib/index.ts';
import { bindAddressesOf, haproxySettings, managesHaproxy } from '../../settings/haproxy.ts';
import { bracketed } from '../names.ts';
import { type Attempt, askReach } from './reach.ts';

/** Where clients connect. */
export type Endpoint = Required<Omit<Attempt, 'proxyProtocol'>>;

/** Seconds for the connection and the answer. */
const TIMEOUT = 4;

/** As in `192.0.2.200:5673`. */
export function endpointTitle({ address, port }: Pick<Endpoint, 'address' | 'port'>): string {
  return `${bracketed(address)}:${port}`;
}

/** Begins an AMQP connection to all endpoints at the same time. The result has the reason of each failure, by its title. */
export function askGreetings(endpoints: readonly Endpoint[]): Fact<ReadonlyMap<string, string>> {
  const fact = askReach(endpoints, TIMEOUT);
  return defineFact({
    ...fact,
    name: 'AMQP greetings',
    parse(reply) {
      const reasons = fact.parse(reply);
      return new Map(
        endpoints.flatMap((each, index) => {
          const why = reasons[index];
          return why === undefined ? [] : [[endpointTitle(each), why] as const];
        }),
      );
    },
  });
}

/** Whether a proxy accepts clients at this address. */
export function listensOn(proxy: HostView, address: string): boolean {
  return bindAddressesOf(proxy).some((each) => ['*', '0.0.0.0', '::', address].includes(each));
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
