import { isDeepStrictEqual } from 'node:util';
import { until } from '../../../support/polling.ts';
import { on } from '../lab.ts';
import { erlang } from '../sabotages.ts';

/** The lines of each part of a host's configuration, by its name. Parts without lines are missing. */
export type Configuration = Readonly<Record<string, readonly string[]>>;

const FILES = `/etc/rabbitmq /etc/haproxy /etc/keepalived /etc/sysctl.d /usr/local/lib/systemd/system \
/etc/systemd/system/rabbitmq-server.service.d`;

/** Prints each setting of the broker and each of its lists on a line. The data of the cluster is left out. */
const BROKER = `Show = fun(Title, Terms) ->
  ["== ", Title, "\\n" | [io_lib:format("~0p~n", [Term]) || Term <- lists:sort(Terms)]] end,
ok = file:write_file("/var/lib/rabbitmq/configuration", [
  Show("settings", [{App, Key, Value} || App <- [rabbit, aten], {Key, Value} <- application:get_all_env(App)]),
  Show("limits", [net_kernel:get_net_ticktime() | lists:usort([Max || Max = {max_fds, _} <- lists:flatten(erlang:system_info(check_io))])]),
  Show("plugins", rabbit_plugins:active()),
  Show("enabled plugins", rabbit_plugins:read_enabled(rabbit_plugins:enabled_plugins_file())),
  Show("policies", rabbit_policy:list()),
  Show("operator policies", rabbit_policy:list_op()),
  Show("cluster", [rabbit_nodes:cluster_name(), is_pid(whereis(ts_play_watchdog))])])`;

/** Asks the host, and nothing of ts-play. Copies of replaced files are left out, and so are comments. */
const READ = `find ${FILES} -type f ! -name '*~' ! -name enabled_plugins 2>/dev/null | while read -r f; do
  echo "== $f $(stat -c '%a %U:%G' "$f")"
  grep -vE '^\\s*(#|%|$|\\[\\]\\.$|\\[Service\\]$)' "$f"
done
{ ${erlang(BROKER)}
} | grep -qx '{ok, ok}' || exit 1
cat /var/lib/rabbitmq/configuration; rm /var/lib/rabbitmq/configuration
echo '== listeners'; ss -Hltn | awk '{print $4}' | sort -u
echo '== units'; for unit in rabbitmq-server haproxy keepalived; do
  echo "$unit $(systemctl is-active $unit) $(systemctl is-enabled $unit 2>/dev/null)"
done
echo '== servers'
if [ -S /run/haproxy/admin.sock ]; then
  perl -MIO::Socket::UNIX -e '$s = IO::Socket::UNIX->new(shift); print $s "show stat\\n"; print <$s>' /run/haproxy/admin.sock |
    cut -d, -f1,2,18,19 | sort
fi`;

/** The files of a host's broker and proxy, and what is in effect: settings, plugins, policies, listeners and servers. */
export async function configurationOf(host: string): Promise<Configuration> {
  const parts = `\n${await on(host, READ)}`.split('\n== ').map((part) => part.split('\n'));
  return Object.fromEntries(
    parts.flatMap(([name = '', ...lines]) => (lines.length > 0 ? [[name, lines]] : [])),
  );
}

/** The same for a cluster, with the addresses that its hosts have together: a virtual one may be on any. */
export async function clusterConfiguration(hosts: readonly string[]): Promise<Configuration> {
  const parts = await Promise.all(
    hosts.map(async (host) =>
      Object.entries(await configurationOf(host)).map(
        ([name, lines]) => [`${host}: ${name}`, lines] as const,
      ),
    ),
  );
  const addresses = await Promise.all(hosts.map((host) => on(host, "ip -o -4 addr | awk '{print $4}'")));
  return { ...Object.fromEntries(parts.flat()), addresses: addresses.join('\n').split('\n').sort() };
}

/** Fails with the lines that differ. Waits first, because HAProxy's checks and VRRP take some seconds to settle. */
export async function assertBecomes(
  read: () => Promise<Configuration>,
  wanted: Configuration,
  seconds = 60,
): Promise<void> {
  const only = (sign: string, one: Configuration, other: Configuration) =>
    Object.entries(one).flatMap(([name, lines]) =>
      lines.filter((line) => !other[name]?.includes(line)).map((line) => `${sign} ${name}: ${line}`),
    );
  const explain = (found: Configuration) => {
    const differences = [...only('missing', wanted, found), ...only('extra', found, wanted)];
    const reordered = Object.keys(wanted).filter((name) => !isDeepStrictEqual(found[name], wanted[name]));
    return `not as on fresh hosts:\n${differences.join('\n') || `lines are reordered or repeated in ${reordered.join(', ')}`}`;
  };
  await until(read, (now) => isDeepStrictEqual(now, wanted), seconds, explain);
}

/** Reads a cluster's configuration once HAProxy has finished its first checks. */
export function settledConfiguration(hosts: readonly string[]): Promise<Configuration> {
  const unsettled = (found: Configuration) =>
    Object.entries(found).flatMap(([name, lines]) =>
      name.endsWith(': servers')
        ? lines.filter((line) => /,(DOWN|UP \d)/.test(line)).map((line) => `${name}: ${line}`)
        : [],
    );
  return until(
    () => clusterConfiguration(hosts),
    (found) => unsettled(found).length === 0,
    120,
    (found) => unsettled(found).join('\n'),
  );
}
