import { type HostView, inputError, type RoleHost, type ValidateContext } from '../../lib/index.ts';
import { type Front, frontsIn, frontsOf } from '../domain/haproxy/fronts.ts';
import { virtualAddresses } from '../domain/keepalived/instances.ts';
import type { HaproxyVars } from '../domain/settings/haproxy.ts';
import { entitiesSettings } from '../domain/settings/rabbitmq/entities.ts';

type Proxy = RoleHost<HaproxyVars>;
type Context = Pick<ValidateContext, 'group'>;

/** Checks the ports for other protocols than AMQP. @param others all proxies of the run */
export function validateServices(proxy: Proxy, others: readonly HostView[], context: Context): void {
  const fronts = besidesAmqp(frontsIn(proxy.vars));
  if (fronts.length === 0) return;
  const brokers = context.group(proxy.vars.haproxy_backend_group);
  for (const front of fronts) {
    requireCertificate(front, proxy.vars);
    for (const other of others) requireOnPartner(front, proxy, other);
    for (const broker of brokers) refuseAbsent(front, broker);
  }
}

const besidesAmqp = (fronts: readonly Front[]) => fronts.filter(({ protocol }) => protocol !== 'amqp');

function requireCertificate({ tls, variable }: Front, vars: HaproxyVars): void {
  if (tls && vars.haproxy_tls_port === undefined)
    throw inputError(
      `${variable} uses the certificate of haproxy_tls_port: set that, and haproxy_tls_pem_file`,
    );
}

function requireOnPartner({ port, variable }: Front, proxy: Proxy, other: HostView): void {
  if (frontsOf(other).some((each) => each.variable === variable && each.port === port)) return;
  const shared = virtualAddresses([proxy]).find((vip) => virtualAddresses([other]).includes(vip));
  if (shared === undefined || other.name === proxy.name) return;
  throw inputError(`${variable} is ${port} for ${proxy.name}, but not for ${other.name}`, {
    why: `clients would lose the port when ${shared} moves`,
    next: 'set it once, for the group of the proxies',
  });
}

function refuseAbsent({ protocol, variable }: Front, broker: HostView): void {
  const plugin = `rabbitmq_${protocol}`;
  if (broker.setting(entitiesSettings, 'rabbit_entities_plugins_absent').includes(plugin))
    throw inputError(
      `${variable} needs ${plugin}, which is in rabbit_entities_plugins_absent of ${broker.name}: remove one of them`,
    );
}
