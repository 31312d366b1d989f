import {
  daemonReload,
  defineFact,
  file,
  firewall,
  type HostView,
  type Layout,
  line,
  lines,
  sh,
  type Task,
} from '../../lib/index.ts';
import { askProxyServices } from '../domain/former-proxies/fact.ts';
import { OLD_WORKER_DROP_IN } from '../domain/haproxy/paths.ts';
import { askHostsFile } from '../domain/host-names/hosts-file.ts';
import { askMade, forgottenOnHost, type HostItem, owned, ownItems } from '../domain/ownership/on-host.ts';
import { ownerOf } from '../domain/ownership/recording.ts';
import { byHost, layoutByHost } from '../domain/per-host.ts';
import { needsRestart, timesOf } from '../domain/rabbitmq/boot/restarted.ts';
import { LIMITS, limitAbsent } from '../domain/rabbitmq/node/limit-absent.ts';
import { pluginsFor } from '../domain/routes/wanted-plugins.ts';
import type { Vars } from '../domain/settings/leftovers.ts';
import { CONF, isTlsFile, TLS, unlistedOn } from './listed-on-host.ts';
import { pluginsInUse, withoutPlugins } from './plugins.ts';
import { type Context, hasCurrentPorts, isWhole, nonProxies } from './scope.ts';

/** Removes what the record of each host has and its variables do not list. */
export async function onHosts(context: Context): Promise<Layout<Vars> | undefined> {
  const [records, proxies] = await Promise.all([
    context.query(context.hosts, askMade),
    context.query(nonProxies(context.hosts), askProxyServices),
  ]);
  const serving = context.hosts.filter(({ name }) => proxies.get(name)?.services.length);
  const stops =
    serving.length === 0
      ? new Map<string, Task>()
      : await (await import('./former-proxies.ts')).formerProxyTasks(context, serving);
  if (stops === undefined) return undefined;
  const found = await byHost(context.hosts, (host) =>
    unlistedOn(host, ownItems(host, records.get(host.name)), context),
  );
  const all = [...found.values()].flat();
  if ((stops.size === 0 && all.length === 0) || !isWhole(context)) return undefined;
  if (!hasCurrentPorts(context) && all.some(({ what }) => what === 'firewall rule'))
    context.warn('firewall rules that the inventory no longer needs stay until a full run: ts-play site.ts');
  const tasks = await layoutByHost(context.hosts, (host) => tidy(host, found.get(host.name) ?? [], context));
  return (host) => [stops.get(host.name) ?? [], tasks(host)].flat();
}

async function tidy(host: HostView, items: readonly HostItem[], context: Context): Promise<readonly Task[]> {
  const names = items.flatMap((each) => (each.what === 'plugin' ? each.name : []));
  const wanted = names.length > 0 ? pluginsFor(host, context) : [];
  const inUse = await pluginsInUse(context, host, { names, wanted });
  const removals = await Promise.all(
    items.map(async (item) =>
      item.what === 'plugin' && inUse.includes(item.name) ? undefined : removalOf(item, host, context),
    ),
  );
  const going = items.filter((_, at) => removals[at] !== undefined);
  const named = (kind: string) =>
    going.flatMap((each) => (each.what === kind && 'name' in each ? each.name : []));
  const [plugins, settings] = [named('plugin'), named('sysctl')];
  const owner = ownerOf(host);
  const last = lines(
    ...settings.map((name) => sh`echo 0 >${`/proc/sys/${name.replaceAll('.', '/')}`}`),
    named('file').some(isTlsFile) && sh`rmdir ${TLS} 2>/dev/null || :`,
  );
  return [
    ...(plugins.length > 0 ? [withoutPlugins({ names: plugins, wanted, ...(owner && { owner }) })] : []),
    ...removals.flatMap((tasks) => tasks ?? []),
    ...(going.length > 0 ? [forgottenOnHost({ things: owned(host, going), last })] : []),
  ];
}

/** The tasks for one item; undefined if it stays. */
async function removalOf(
  item: HostItem,
  host: HostView,
  context: Context,
): Promise<readonly Task[] | undefined> {
  switch (item.what) {
    case 'plugin':
    case 'sysctl':
      return [];
    case 'file':
      if (isTlsFile(item.name) && !(await hasRead(CONF, host, context))) return undefined;
      if (item.name === OLD_WORKER_DROP_IN)
        return [file({ path: item.name, state: 'absent' }, { notify: daemonReload })];
      return [file({ path: item.name, state: 'absent', secret: true })];
    case 'limit of open files':
      // The role rabbit-join restarts the broker as long as this is recorded.
      return (await hasRead(LIMITS, host, context)) ? [limitAbsent()] : undefined;
    case 'firewall rule': {
      if (!hasCurrentPorts(context)) return undefined;
      const { port, from } = item;
      return [firewall({ ...(port ? { port } : { protocol: 'vrrp' }), from, state: 'absent' })];
    }
    case 'hosts entry':
      return withoutEntry(item.name, host, context);
    case 'user':
    case 'group':
      return withoutAccount(item.what, item.name, host, context);
    default:
      return undefined;
  }
}

/** Whether the broker has started since this file changed. Check mode has predicted that restart. */
async function hasRead(path: string, host: HostView, { check, query }: Context): Promise<boolean> {
  if (check) return true;
  const times = (await query([host], timesOf([path]))).get(host.name);
  return times !== undefined && !needsRestart(times, { what: path, files: [path] }, []);
}

/** An account is only named: old processes may run as it, and it may own files. */
async function withoutAccount(
  what: 'user' | 'group',
  name: string,
  host: HostView,
  { query, warn }: Context,
): Promise<readonly Task[] | undefined> {
  const exists = defineFact({
    name: 'existence of an account',
    script: sh`getent ${what === 'user' ? 'passwd' : 'group'} ${name}`,
    parse: ({ stdout }) => stdout !== '',
  });
  if ((await query([host], exists)).get(host.name) === false) return [];
  warn(
    `${host.name}: ts-play created the ${what} ${name}, which the inventory no longer lists. It stays; to delete it, run there: ${sh`${`${what}del`} ${name}`}`,
  );
  return undefined;
}

/** The rows of /etc/hosts with a name, each an address and its names; and the addresses that DNS has for it. */
function askSources(name: string) {
  return defineFact({
    name: 'sources of a host name',
    script: sh`cat /etc/hosts; echo '== dns'; getent -s dns ahosts ${name} || :`,
    parse({ stdout }) {
      const [file = [], dns = []] = stdout
        .split(/^== dns$/m)
        .map((text) => text.split('\n').map((row) => row.replace(/#.*/, '').trim().split(/\s+/)));
      return { rows: file.filter((row) => row.includes(name, 1)), dns: dns.map(([address]) => address) };
    },
  });
}

/** Removes the line of a node from /etc/hosts if its name has the same address without it. Undefined if it stays. */
export async function withoutEntry(
  name: string,
  host: HostView,
  { query, warn }: Context,
): Promise<readonly Task[] | undefined> {
  const found = (await query([host], askSources(name))).get(host.name);
  if (found === undefined) return undefined;
  const ours = found.rows.find((row) => row.length === 2);
  if (ours === undefined) return [];
  const others = found.rows.filter((row) => row !== ours).map(([address]) => address);
  if ((others.length > 0 ? others : found.dns).includes(ours[0])) {
    const template = (await query([host], askHostsFile)).get(host.name)?.template;
    const paths = ['/etc/hosts', ...(template?.rows.length ? [template.path] : [])];
    return paths.map((path) => line({ path, line: ours.join(' '), state: 'absent' }));
  }
  warn(
    `${host.name}: the line "${ours.join(' ')}" stays in /etc/hosts, because the name would lose this address: add it to DNS, or set rabbit_hosts_entries: true again`,
  );
  return undefined;
}
