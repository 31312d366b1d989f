import type { Finding, LintContext, LintUse } from '../../lib/index.ts';
import { frontsIn } from '../domain/haproxy/fronts.ts';
import { clientAddress } from '../domain/haproxy/names.ts';
import { virtualAddresses } from '../domain/keepalived/instances.ts';
import type { HaproxyVars } from '../domain/settings/haproxy.ts';
import { keepalivedSettings } from '../domain/settings/keepalived.ts';
import { type ClientTarget, clientTargets } from '../domain/settings/rabbitmq/client-targets.ts';

interface Front {
  readonly ports: readonly number[];
  readonly brokerPorts: readonly number[];
  /** Names and addresses of the proxies. */
  readonly proxies: ReadonlySet<string>;
  readonly vips: ReadonlySet<string>;
  readonly brokers: ReadonlySet<string>;
}

/** Checks that the clients that are configured in the inventory reach the brokers through a proxy. */
export function lintClients(uses: readonly LintUse<HaproxyVars>[], context: LintContext): readonly Finding[] {
  const front = frontOf(uses, context);
  return clientTargets(context.group('all')).flatMap((target) => {
    const problem = check(target, front);
    return problem ? [{ ...context.at(target.host, target.variable), ...problem }] : [];
  });
}

function frontOf(uses: readonly LintUse<HaproxyVars>[], context: LintContext): Front {
  const hosts = uses.flatMap((use) => use.hosts);
  const backends = hosts.flatMap(({ vars }) => context.group(vars.haproxy_backend_group));
  const virtual = virtualAddresses(context.uses(keepalivedSettings.name).flatMap((use) => use.hosts));
  const namesOf = (all: readonly { readonly name: string; readonly address: string }[]) =>
    new Set(all.flatMap(({ name, address }) => [name, address]));
  return {
    ports: [...new Set(hosts.flatMap(({ vars }) => frontPorts(vars)))].sort((a, b) => a - b),
    brokerPorts: hosts.map(({ vars }) => vars.haproxy_backend_port),
    proxies: namesOf(hosts),
    vips: new Set(virtual),
    brokers: new Set([...namesOf(backends), ...backends.map(clientAddress)]),
  };
}

/** All ports for AMQP clients, plain or TLS. */
function frontPorts(vars: HaproxyVars): readonly number[] {
  return frontsIn(vars).flatMap(({ protocol, port }) => (protocol === 'amqp' ? port : []));
}

type Problem = Pick<Finding, 'severity' | 'rule' | 'what' | 'why' | 'next'>;

function check({ address, port }: ClientTarget, front: Front): Problem | undefined {
  const { ports, brokerPorts, proxies, vips, brokers } = front;
  const offered = ports.includes(port);
  const isProxy = address === undefined || vips.has(address) || proxies.has(address);
  if (address !== undefined && brokers.has(address) && !(isProxy && offered)) {
    return {
      severity: 'warning',
      rule: 'client-past-proxy',
      what: `clients connect directly to the broker ${address}:${port}`,
      why: 'when that broker fails, these clients can’t reach the others: they use neither a proxy nor the VIP',
      next: `connect to ${[...vips][0] ?? 'a proxy'}:${ports[0]}`,
    };
  }
  if (!isProxy) return undefined;
  if (!offered) {
    const at = address === undefined ? '' : ` of ${address}`;
    return {
      severity: 'error',
      rule: 'client-port-not-offered',
      what: `clients use port ${port}${at}, but no proxy listens on it`,
      why: brokerPorts.includes(port)
        ? `it is the brokers' own port: if the proxy is also a broker, clients bypass HAProxy, otherwise they reach nothing; the proxies listen on ${ports.join(', ')}`
        : `the proxies listen on ${ports.join(', ')}`,
      next: `use port ${ports[0]} for the clients, or set haproxy_front_port: ${port}`,
    };
  }
  if (address === undefined || vips.size === 0 || vips.has(address)) return undefined;
  return {
    severity: 'hint',
    rule: 'client-past-vip',
    what: `clients connect to the proxy ${address}:${port} by its own address`,
    why: 'when that proxy fails, the VIP moves to another proxy, but these clients can’t connect any more',
    next: `connect to ${[...vips][0]}:${port}`,
  };
}
