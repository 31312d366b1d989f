import { inputError, type RoleHost, type ValidateContext } from '../../lib/index.ts';
import { clientAddress } from '../domain/haproxy/client-address.ts';
import { frontsIn } from '../domain/haproxy/fronts.ts';
import type { HaproxyVars } from '../domain/settings/haproxy.ts';
import { frontAddresses } from './cluster.ts';

/** Bind addresses that mean all addresses of the host. */
export const ALL_ADDRESSES = ['*', '0.0.0.0', '::', ''];

/** Throws when two listeners would use the same port. */
export function validatePorts(host: RoleHost<HaproxyVars>, context: Pick<ValidateContext, 'group'>): void {
  const { vars } = host;
  const ports = portsOf(vars);
  for (const [index, [name, port]] of ports.entries()) {
    const same = ports.slice(index + 1).find(([, other]) => other === port);
    if (same) throw inputError(`${name} and ${same[0]} are both ${port}`);
  }
  if (vars.haproxy_front_addresses.length > 0 && vars.haproxy_front_bind !== '*') {
    throw inputError('haproxy_front_bind and haproxy_front_addresses are both set: use only one of them');
  }
  const isBroker = context.group(vars.haproxy_backend_group).some(({ name }) => name === host.name);
  if (isBroker) validateBrokerPort(host, ports);
}

/** A proxy on a broker's host can use the broker's port, but only on addresses that the broker does not use. */
function validateBrokerPort(host: RoleHost<HaproxyVars>, ports: readonly Port[]): void {
  const { name, vars } = host;
  const taken = frontAddresses(vars).find(
    (each) => ALL_ADDRESSES.includes(each) || each === host.address || each === clientAddress(host),
  );
  const [clash] = ports.find(([of, port]) => FRONT.has(of) && port === vars.haproxy_backend_port) ?? [];
  if (taken === undefined || clash === undefined) return;
  const where = ALL_ADDRESSES.includes(taken) ? 'all addresses' : taken;
  throw inputError(
    `${clash} can't be ${vars.haproxy_backend_port} on ${where} of ${name}: the broker on that host uses the port`,
  );
}

type Port = readonly [name: string, port: number];

const FRONT: ReadonlySet<string> = new Set(['haproxy_front_port', 'haproxy_tls_port']);

export function portsOf(vars: HaproxyVars): readonly Port[] {
  const all: readonly (readonly [string, number | undefined])[] = [
    ...frontsIn(vars).map(({ variable, port }) => [variable, port] as const),
    ['haproxy_stats_port', vars.haproxy_stats_port],
    ['haproxy_health_port', vars.haproxy_health_port],
    ['haproxy_metrics_port', vars.haproxy_metrics_port],
  ];
  return all.flatMap(([name, port]) => (port === undefined ? [] : [[name, port] as const]));
}
