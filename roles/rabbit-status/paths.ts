import type { HostView, StepContext } from '../../lib/index.ts';
import {
  askGreetings,
  endpointsAt,
  listensOn,
  missingGreeting,
  virtualEndpoints,
} from '../domain/haproxy/facts/greeting.ts';
import { virtualAddresses } from '../domain/keepalived/instances.ts';
import { keepalivedProblems } from '../domain/keepalived/standby.ts';
import { withStep } from './causes.ts';

const UNTESTED = withStep('no host could test the client connections', 'check rabbit_status_clients');

/** The ways from clients to the brokers. */
export interface Paths {
  /** Where clients get no answer, and why proxies can't take over: one sentence each. */
  readonly faults: readonly string[];
  /** The proxy that a fault belongs to, by the fault's text. */
  readonly owners?: ReadonlyMap<string, string>;
  /** The next step for a fault other than a missing greeting, by the fault's text. */
  readonly steps?: ReadonlyMap<string, string>;
  /** The proxies without such a fault, each with the virtual addresses that it can hold. */
  readonly ready: ReadonlyMap<string, readonly string[]>;
}

/** Connects from each of `clients` to the virtual addresses, and to each proxy's own: that is the way after a failover. */
export async function pathsOf(
  context: Pick<StepContext<unknown>, 'query'>,
  proxies: readonly HostView[],
  clients: readonly HostView[],
): Promise<Paths> {
  const [first] = proxies;
  if (first === undefined) return { faults: [], ready: new Map() };
  const virtual = virtualEndpoints(first, virtualAddresses(proxies));
  const own = (proxy: HostView) => (listensOn(proxy, proxy.address) ? endpointsAt(proxy, proxy.address) : []);
  const [answers, keepalived] = await Promise.all([
    context.query(clients, askGreetings([...virtual, ...proxies.flatMap(own)])),
    keepalivedProblems(context, proxies),
  ]);
  const faultsOf = (proxy: HostView) => [
    ...own(proxy)
      .flatMap((endpoint) => missingGreeting(endpoint, answers) ?? [])
      .map((text) => `proxy ${proxy.name}: ${text}`),
    ...[keepalived.get(proxy.name)?.text ?? []].flat(),
  ];
  return {
    faults: [
      ...(answers.size === 0 ? [UNTESTED.text] : []),
      ...virtual.flatMap((endpoint) => missingGreeting(endpoint, answers) ?? []),
      ...proxies.flatMap(faultsOf),
    ],
    owners: new Map(proxies.flatMap((proxy) => faultsOf(proxy).map((text) => [text, proxy.name] as const))),
    steps: new Map([UNTESTED, ...keepalived.values()].map(({ text, next }) => [text, next])),
    ready: new Map(
      proxies
        .filter((proxy) => faultsOf(proxy).length === 0)
        .map((proxy) => [proxy.name, virtualAddresses([proxy])]),
    ),
  };
}
