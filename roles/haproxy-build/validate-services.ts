import {
  type HostView,
  inputError,
  PlayError,
  type RoleHost,
  type ValidateContext,
} from '../../lib/index.ts';
import { type Front, frontsIn, frontsOf, servicesOf } from '../domain/haproxy/fronts.ts';
import { servicesBehind } from '../domain/haproxy/services.ts';
import { virtualAddresses } from '../domain/keepalived/instances.ts';
import type { HaproxyVars } from '../domain/settings/haproxy.ts';
import { entitiesSettings } from '../domain/settings/rabbitmq/entities.ts';
import {
  ADMIN_PLUGINS,
  amqpListeners,
  CLIENT_PLUGINS,
  isListed,
  pluginListeners,
  portOf,
} from '../domain/settings/rabbitmq/listeners.ts';
import { frontAddresses } from './cluster.ts';
import { ALL_ADDRESSES, portsOf } from './ports.ts';

type Proxy = RoleHost<HaproxyVars>;
type Context = Pick<ValidateContext, 'group'>;

/** The ports of epmd and of the node. */
const CLUSTER_PORTS = ['4369', '25672'];

/** Checks the ports for other protocols than AMQP. @param others all proxies of the run */
export function validateServices(proxy: Proxy, others: readonly HostView[], context: Context): void {
  const fronts = besidesAmqp(frontsIn(proxy.vars));
  if (fronts.length === 0) return;
  const brokers = context.group(proxy.vars.haproxy_backend_group);
  for (const front of fronts) {
    requireCertificate(front, proxy.vars);
    refuseExtraConfig(front, proxy.vars);
    for (const other of others) requireOnPartner(front, proxy, other);
    for (const broker of brokers) refuseAbsent(front, broker);
  }
  const own = brokers.find(({ name }) => name === proxy.name);
  if (own !== undefined) refuseTaken(proxy, fronts, own, context);
}

const besidesAmqp = (fronts: readonly Front[]) => fronts.filter(({ protocol }) => protocol !== 'amqp');

function requireCertificate({ tls, variable }: Front, vars: HaproxyVars): void {
  if (tls && vars.haproxy_tls_port === undefined)
    throw inputError(
      `${variable} uses the certificate of haproxy_tls_port: set that, and haproxy_tls_pem_file`,
    );
}

/** HAProxy would bind the port twice, and the kernel give each section a part of the clients. */
function refuseExtraConfig(
  { port, variable }: Front,
  { haproxy_extra_config: text = '' }: HaproxyVars,
): void {
  if (new RegExp(String.raw`^\s*bind\s+\S*:${port}(?![\d:\]])`, 'm').test(text))
    throw inputError(`${variable} is ${port}, which haproxy_extra_config binds too: remove that section`);
}

function requireOnPartner({ port, variable }: Front, proxy: Proxy, other: HostView): void {
  if (frontsOf(other).some((each) => each.variable === variable && each.port === port)) return;
  const shared = virtualAddresses([proxy]).find((vip) => virtualAddresses([other]).includes(vip));
  if (shared === undefined || other.name === proxy.name) return;
  throw new PlayError({
    kind: 'input',
    what: `${variable} is ${port} for ${proxy.name}, but not for ${other.name}`,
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

/** On a broker's host, the new ports must be free, and so must those of the plugins that they enable. */
function refuseTaken(proxy: Proxy, fronts: readonly Front[], broker: HostView, context: Context): void {
  const served: readonly string[] = [...servicesOf(fronts), ...servicesBehind(broker, context)];
  const taken = [
    ...[...CLUSTER_PORTS, ...amqpListeners(broker)].map((listener) => ({
      listener,
      by: 'the broker',
      isNew: false,
    })),
    ...[...ADMIN_PLUGINS, ...CLIENT_PLUGINS]
      .filter((plugin) => served.includes(plugin) || isListed(broker, plugin))
      .flatMap((plugin) => {
        const { tcp, ssl } = pluginListeners(broker, plugin);
        const isNew = !isListed(broker, plugin);
        return [...tcp, ...ssl].map((listener) => ({ listener, by: `the plugin rabbitmq_${plugin}`, isNew }));
      }),
  ];
  const addresses = frontAddresses(proxy.vars);
  for (const [variable, port] of portsOf(proxy.vars)) {
    const isService = fronts.some((each) => each.variable === variable);
    const clash = taken.find(
      ({ listener, isNew }) =>
        (isService || isNew) && portOf(listener).includes(port) && overlaps(listener, addresses),
    );
    if (clash === undefined) continue;
    throw new PlayError({
      kind: 'input',
      what: `${variable} can't be ${port} on ${proxy.name}: ${clash.by} on that host uses the port`,
      next: 'choose another port; or set haproxy_front_addresses to the virtual IPs, and let the broker listen only on the address of its host',
    });
  }
}

function overlaps(listener: string, addresses: readonly string[]): boolean {
  const own = listener.replace(/:?\d+$/, '').replace(/^\[(.*)\]$/, '$1');
  return (
    ALL_ADDRESSES.includes(own) || addresses.some((each) => each === own || ALL_ADDRESSES.includes(each))
  );
}
