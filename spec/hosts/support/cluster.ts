import assert from 'node:assert/strict';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { labPaths } from '../../../lib/connection/lab/paths.ts';
import { initOf } from '../../../lib/extras/lab/host.ts';
import { until } from '../../support/polling.ts';
import { command, LAB, lab, on, tsPlay } from './lab.ts';

export const BROKERS = ['hadoop001', 'hadoop002', 'hadoop003'] as const;
export const PROXIES = ['hadoop001', 'hadoop002'] as const;
/** The file that a project of `init` needs on Debian 12. */
export const MIRRORED = { path: 'group_vars/all/replication.yml', text: 'ha_policy_replication: mirrored\n' };
export const VIP = '192.0.2.200';
export const STATS_PORT = 8100;
/** `curl` with a login, which is not among its arguments. @param login `user:password` */
export const curlAs = (login: string) => `printf '%s' 'user = "${login}"' | curl -K -`;
/** `curl` as the administrator of the brokers. */
export const ADMIN_CURL = curlAs('admin:lab-admin-password');
export const STATS_CURL = curlAs('admin:lab-stats-password');
export const FRONT_PORT = 5673;

/** The hosts that have the virtual IP, according to their kernels. */
export async function vipHolders(hosts: readonly string[] = PROXIES): Promise<readonly string[]> {
  const holds = await Promise.all(
    hosts.map(async (host) => {
      const isRunning = (await initOf(labPaths(LAB), host)) !== undefined;
      return isRunning && (await on(host, `ip -o -4 addr show to ${VIP}`)).includes(VIP);
    }),
  );
  return hosts.filter((_, index) => holds[index]);
}

/** The proxy with the virtual IP. While it moves, none or both have it. */
export async function vipHolder(seconds = 60): Promise<string> {
  const holders = await until(vipHolders, (hosts) => hosts.length === 1, seconds);
  return holders.join();
}

export interface ClusterStatus {
  readonly disk_nodes: readonly string[];
  readonly ram_nodes: readonly string[];
  readonly running_nodes: readonly string[];
  readonly cluster_name: string;
}

/** The answer of a rabbitmqctl command, from JSON. */
export async function rabbit<T>(host: string, call: string): Promise<T> {
  const text = await on(host, `rabbitmqctl -q ${call} --formatter json`);
  return JSON.parse(text.slice(text.search(/^[[{]/m))) as T;
}

/** Removes a member of a quorum queue. A new queue refuses that until its leader has committed its first entry. */
export async function deleteMember(host: string, queue: string, member: string): Promise<void> {
  const failure = () =>
    on(host, `rabbitmq-queues -q delete_member ${queue} rabbit@${member}`).then(() => '', String);
  await until(failure, (text) => text === '', 120);
}

/** The versions that the brokers themselves report. */
export const brokerVersions = (hosts: readonly string[]) =>
  Promise.all(hosts.map((host) => on(host, `rabbitmqctl -q eval 'rabbit_misc:version().' | tr -d '"'`)));

/** The partition handling that each running broker uses. */
export function partitionHandling(hosts: readonly string[] = BROKERS): Promise<readonly string[]> {
  const ask = "rabbitmqctl -q eval '{ok, H} = application:get_env(rabbit, cluster_partition_handling), H.'";
  return Promise.all(hosts.map((host) => on(host, ask)));
}

/** The status of every server behind a proxy, from its stats page. */
export async function backends(proxy: string, curl = STATS_CURL): Promise<Readonly<Record<string, string>>> {
  const csv = await on(proxy, `${curl} -s 'http://127.0.0.1:${STATS_PORT}/stats;csv'`);
  const rows = csv.split('\n').map((line) => line.split(','));
  const servers = rows.filter(
    ([, name, ...rest]) => name && !/^(FRONTEND|BACKEND|svname)$/.test(name) && rest[15],
  );
  return Object.fromEntries(servers.map(([, name = '', ...rest]) => [name, rest[15] ?? '']));
}

/** Waits until both proxies report all three brokers as up. */
export async function untilBackendsUp(): Promise<void> {
  const wanted = Object.fromEntries(BROKERS.map((host) => [host, 'UP']));
  for (const proxy of PROXIES)
    await until(
      () => backends(proxy),
      (servers) => isDeepStrictEqual(servers, wanted),
      120,
      (servers) => `${JSON.stringify(servers)} on ${proxy}`,
    );
}

/** The main process ids of a unit on these hosts. */
export async function mainPids(unit: string, hosts: readonly string[]): Promise<readonly string[]> {
  return Promise.all(hosts.map((host) => on(host, `systemctl show -p MainPID --value ${unit}`)));
}

/**
 * Everything that `--check` must not change, as one text: every file with its size, times, mode and owner, and every
 * unit with its state. Files that a running host writes by itself are excluded.
 */
export function fingerprint(host: string): Promise<string> {
  return on(
    host,
    `find / -xdev \\( -path /proc -o -path /sys -o -path /run -o -path /dev -o -path /var/log -o -path /tmp \
-o -path /var/lib/rabbitmq/mnesia -o -path /var/lib/systemd -o -path /var/tmp/systemd-private-\\* \\) -prune \
-o -printf '%p %s %m %U:%G %T@ %l\\n' | sort
systemctl list-unit-files --no-legend --no-pager | awk '{print $1, $2}' | sort
systemctl list-units --all --type=service --no-legend --plain --no-pager | awk '{print $1, $3, $4}' | grep -v user@ | sort`,
  );
}

/**
 * Declares durable queues without a type over AMQP, directly on a broker.
 * @returns `ok` or the broker's error for each
 */
export async function declared(
  address: string,
  names: readonly string[],
  password = 'lab-admin-password',
): Promise<readonly string[]> {
  const script = new URL('./declare-queue.ts', import.meta.url).pathname;
  const { code, stdout, stderr } = await tsPlay(
    ['lab', 'enter', '--name', LAB, '--', process.execPath, script, `amqp://admin@${address}:5672`, ...names],
    { stdin: password, limit: 60_000 },
  );
  if (code !== 0) throw new Error(`declaring ended with ${code}: ${stdout}${stderr}`);
  return stdout.trim().split('\n');
}

/** The running scripts of all runs on a host, also of killed ones, from /proc. */
export const scriptsAtWork = (host: string) =>
  on(host, "grep -lsE '^ts-play-[0-9]+$' /proc/[0-9]*/comm || :");

/** Waits until the scripts of killed runs have ended, because the next run is refused before that. */
export async function scriptsEnded(hosts: readonly string[]): Promise<void> {
  for (const host of hosts)
    await until(
      () => scriptsAtWork(host),
      (found) => found === '',
      120,
      (found) => `${found} on ${host}`,
    );
}

/** Creates new hosts, and waits until they have finished booting. */
export async function freshLab(hosts: readonly string[] = BROKERS): Promise<void> {
  await lab('down');
  await lab('up', '--hosts', String(hosts.length));
  await waitForBoot(hosts);
}

/** Creates new hosts whose brokers are installed but disabled. The start of a broker takes most of a boot's time. */
export async function labWithoutBrokers(hosts: readonly string[] = BROKERS): Promise<void> {
  await lab('down');
  await mkdir(labPaths(LAB).hostsFolder, { recursive: true, mode: 0o700 });
  // In the upper layer of an overlay, this device file hides the image's link.
  const disable = 'umask 022; mkdir -p "$0"; mknod "$0/rabbitmq-server.service" c 0 0';
  for (const host of hosts) {
    const wanted = join(labPaths(LAB).host(host).upper, 'etc/systemd/system/multi-user.target.wants');
    const { code, stderr } = await command(['sh', '-ec', disable, wanted]);
    assert.equal(code, 0, stderr);
  }
  await lab('up', '--hosts', String(hosts.length));
  await waitForBoot(hosts);
}

/** Afterwards, starting units don't affect a test. Nor do timers, which would write files and rotate logs at midnight. */
export async function waitForBoot(hosts: readonly string[]): Promise<void> {
  const settle = "timeout 280 systemctl is-system-running --wait || exit; systemctl stop '*.timer' || :";
  await Promise.all(hosts.map((host) => on(host, settle)));
}
