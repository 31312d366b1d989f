import type { HostView } from '../../lib/index.ts';
import { addressedContext } from '../domain/cluster-address/resolve.ts';
import { brokerNeeds } from '../domain/firewall/broker.ts';
import type { NeedsOf } from '../domain/firewall/needs.ts';
import { haproxyNeeds, keepalivedNeeds } from '../domain/firewall/proxies.ts';
import { rulesOf } from '../domain/firewall/rules.ts';
import { firewallWants, managesFirewall } from '../domain/firewall/step.ts';
import { OLD_WORKER_FILES } from '../domain/haproxy/paths.ts';
import { RESET } from '../domain/keepalived/connections.ts';
import { askLinks, isDropIn } from '../domain/keepalived/networkd.ts';
import { askVrrpLines, vipDevices, vrrpValue } from '../domain/keepalived/vrrp-lines.ts';
import { excludesUpdates, isExclusionFile } from '../domain/ownership/automatic-updates.ts';
import type { HostItem } from '../domain/ownership/on-host.ts';
import { entryOf } from '../domain/ownership/recording.ts';
import { pluginsFor } from '../domain/routes/wanted-plugins.ts';
import { haproxySettings, managesHaproxy } from '../domain/settings/haproxy.ts';
import { keepalivedSettings, managesKeepalived } from '../domain/settings/keepalived.ts';
import { configSettings } from '../domain/settings/rabbitmq/config.ts';
import { cookieSettings } from '../domain/settings/rabbitmq/cookie.ts';
import { joinSettings } from '../domain/settings/rabbitmq/join.ts';
import { type Context, isIn, narrowed } from './scope.ts';

export const CONF = '/etc/rabbitmq/rabbitmq.conf';
export const TLS = '/etc/rabbitmq/tls';

export const isTlsFile = (path: string): boolean => path.startsWith(`${TLS}/`);

/** Those of these items that the variables of the host do not want. What belongs to a role that does not manage the host stays. */
export async function unlistedOn(
  host: HostView,
  items: readonly HostItem[],
  context: Context,
): Promise<readonly HostItem[]> {
  const hasRules = items.some(({ what }) => what === 'firewall rule') && managesFirewall(host);
  const rules = hasRules ? await wantedRules(host, context) : undefined;
  const stays = await Promise.all(
    items.map((item) => {
      if (item.what === 'firewall rule') return rules?.has(entryOf(item)) !== false;
      return item.what === 'file' && isDropIn(item.name)
        ? isDropInNeeded(item.name, host, context)
        : isListed(item, host, context);
    }),
  );
  return items.filter((_, at) => !stays[at]);
}

/** Whether a drop-in for systemd-networkd belongs to an interface that Keepalived uses. While systemd-networkd is stopped, all stay. */
async function isDropInNeeded(path: string, host: HostView, context: Context): Promise<boolean> {
  if (!isIn(narrowed(context, 'proxy').playHosts, host) || !managesKeepalived(host)) return true;
  const [links, deployed] = await Promise.all([
    context.query([host], askLinks),
    context.query([host], askVrrpLines),
  ]);
  const [own, lines = []] = [links.get(host.name), deployed.get(host.name)];
  const main = vrrpValue(lines, 'interface');
  if (!own?.size || main === undefined) return true;
  return [main, ...vipDevices(lines).values()].some((device) => own.get(device)?.dropIn === path);
}

function isListed(item: HostItem, host: HostView, context: Context): boolean {
  const { setting } = host;
  const isBroker = isIn(narrowed(context, 'broker').playHosts, host);
  const isProxy = isIn(narrowed(context, 'proxy').playHosts, host);
  const hasHaproxy = isProxy && managesHaproxy(host);
  switch (item.what) {
    case 'plugin':
      return !isBroker || pluginsFor(host, context).includes(item.name);
    case 'limit of open files':
      return !isBroker || setting(joinSettings, 'rabbit_nofile') !== undefined;
    case 'hosts entry':
      return !isBroker || setting(joinSettings, 'rabbit_hosts_entries');
    case 'sysctl':
      return !hasHaproxy || bindsNonlocal(host, item.name);
    case 'file':
      if (isExclusionFile(item.name)) return excludesUpdates(host);
      if (item.name.startsWith('/etc/sysctl.d/')) return !hasHaproxy || bindsNonlocal(host, item.name);
      if (!isBroker || item.name === RESET || OLD_WORKER_FILES.includes(item.name)) return true;
      return isTlsFile(item.name)
        ? needsFile(host, item.name)
        : setting(cookieSettings, 'erlang_cookie_root');
    case 'user':
      return (
        !hasHaproxy ||
        !managesKeepalived(host) ||
        [
          setting(haproxySettings, 'haproxy_user'),
          setting(keepalivedSettings, 'keepalived_script_user'),
        ].includes(item.name)
      );
    case 'group':
      return !hasHaproxy || setting(haproxySettings, 'haproxy_group') === item.name;
    default:
      return true;
  }
}

/** @param name has the family, as in `net.ipv4.ip_nonlocal_bind` */
function bindsNonlocal({ setting }: HostView, name: string): boolean {
  const isV6 = name.includes('ipv6');
  return setting(haproxySettings, 'haproxy_front_addresses').some((each) => each.includes(':') === isV6);
}

/** Raw settings may use the files too, such as those of a plugin. */
function needsFile({ setting }: HostView, path: string): boolean {
  const has = (name: 'certificate' | 'ca') =>
    setting(configSettings, `rabbit_config_tls_${name}`) !== undefined;
  return (
    (has('certificate') && (has('ca') || !path.endsWith('/ca.pem'))) ||
    setting(configSettings, 'rabbit_config_keep').length > 0 ||
    Object.values(setting(configSettings, 'rabbit_config_settings')).includes(path) ||
    setting(configSettings, 'rabbit_config_advanced')?.reveal().includes(path) === true
  );
}

/** The rules of all roles of the host. Undefined if one of them is not managed, or if the host does not answer. */
async function wantedRules(host: HostView, context: Context): Promise<ReadonlySet<string> | undefined> {
  const [brokers, proxies] = [narrowed(context, 'broker'), narrowed(context, 'proxy')];
  const isProxy = isIn(proxies.playHosts, host);
  if (isProxy && !(managesHaproxy(host) && managesKeepalived(host))) return undefined;
  const roles: readonly (readonly [NeedsOf, Context])[] = [
    [brokerNeeds, brokers],
    [haproxyNeeds, proxies],
    [keepalivedNeeds, proxies],
  ];
  const wants = await Promise.all(
    roles
      .filter(([, { playHosts }]) => isIn(playHosts, host))
      .map(async ([needsOf, play]) =>
        firewallWants(host, (await needsOf(host, await addressedContext(play))).openings, play),
      ),
  );
  if (wants.length === 0 || wants.includes(undefined)) return undefined;
  return new Set(wants.flatMap((each) => each?.flatMap(rulesOf) ?? []).map(entryOf));
}
