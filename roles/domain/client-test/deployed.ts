import type { HostView } from '../../../lib/index.ts';
import { POSSIBLE_FRONTS } from '../haproxy/fronts.ts';
import { virtualAddresses } from '../keepalived/instances.ts';
import { BROKER_CONFIG, HAPROXY, isLeftOut, KEEPALIVED } from '../role-parts.ts';
import { backendsOf, managesHaproxy } from '../settings/haproxy.ts';
import { managesKeepalived } from '../settings/keepalived.ts';
import type { Context } from '../shared-settings/model.ts';
import { deployedHaproxy } from '../shared-settings/sides/haproxy.ts';
import { deployedKeepalived } from '../shared-settings/sides/keepalived.ts';
import { roleThatEnables } from '../shared-settings/sides/users.ts';
import { loginOf } from './tours.ts';

/** Values that replace variables, by name. */
type Overrides = Readonly<Record<string, unknown>>;

interface Deployed {
  /** The host with its deployed settings in place of the variables that the run does not apply. */
  view(host: HostView): HostView;
  /** Why something cannot be tested, one sentence each. */
  readonly omissions: readonly string[];
}

/**
 * After a partial run, the inventory may have ports, addresses, certificates and passwords that no host uses yet. The client test
 * must use the deployed values instead. In a full run this reads nothing.
 */
export async function asDeployed(
  context: Context,
  { brokers, proxies }: Readonly<Record<'brokers' | 'proxies', readonly HostView[]>>,
): Promise<Deployed> {
  const backends = proxies.flatMap((proxy) => backendsOf(proxy, context));
  const visitors = [...brokers, ...backends];
  const [omissions, ofProxies] = await Promise.all([
    pendingLogin(context, visitors),
    Promise.all(proxies.map(async (proxy) => [proxy.name, await proxyOverrides(context, proxy)] as const)),
  ]);
  const view = (host: HostView) =>
    withOverrides(host, {
      ...new Map(ofProxies).get(host.name),
      ...(isLeftOut(host, BROKER_CONFIG) && { rabbit_config_tls_certificate: undefined }),
      ...(omissions.length > 0 && { rabbit_clients_login: false }),
    });
  return { view, omissions };
}

async function proxyOverrides(context: Context, proxy: HostView): Promise<Overrides> {
  const keepsVips = isLeftOut(proxy, KEEPALIVED) && managesKeepalived(proxy);
  const vips = keepsVips
    ? ((await deployedKeepalived(proxy, context))?.vips ?? [])
    : virtualAddresses([proxy]);
  const ofKeepalived = keepsVips ? { keepalived_vips: vips, keepalived_instances: [] } : {};
  if (!isLeftOut(proxy, HAPROXY) || !managesHaproxy(proxy)) return ofKeepalived;
  const { fronts = [], addresses = [], isRunning = false } = (await deployedHaproxy(proxy, context)) ?? {};
  const portOf = (name: string) => fronts.find(({ variable }) => variable === name)?.port;
  return {
    ...ofKeepalived,
    ...Object.fromEntries(POSSIBLE_FRONTS.map(({ variable }) => [variable, portOf(variable)])),
    haproxy_tls_only: portOf('haproxy_front_port') === undefined,
    // A stopped HAProxy that the run does not start matters only if the virtual IPs fail too.
    haproxy_front_addresses: isRunning ? addresses : vips,
    haproxy_tls_pem: undefined,
    haproxy_tls_pem_file: undefined,
  };
}

/** One sentence if the test's login works only after a role that the run excludes on all brokers. */
async function pendingLogin(context: Context, brokers: readonly HostView[]): Promise<readonly string[]> {
  const login = brokers[0] && loginOf(brokers[0]);
  if (brokers[0] === undefined || typeof login !== 'object') return [];
  const role = await roleThatEnables(login, brokers[0], context, (part) =>
    brokers.every((host) => isLeftOut(host, part)),
  );
  return role === undefined
    ? []
    : [`no login was tried, because the role ${role} has not set the password of ${login.user} yet`];
}

function withOverrides(host: HostView, overrides: Overrides): HostView {
  const original: (...args: never[]) => unknown = host.setting;
  const setting = (of: never, name: never) =>
    Object.hasOwn(overrides, name) ? overrides[name] : original(of, name);
  return Object.keys(overrides).length === 0 ? host : Object.assign({}, host, { setting });
}
