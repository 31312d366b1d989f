import { makeAwkward, useBashAsSh } from './awkward.ts';
import { BROKERS, freshLab, MIRRORED, PROXIES, VIP } from './cluster.ts';
import type { UserProject } from './project.ts';

export const SPARE = 'hadoop004';

/**
 * Starts a lab of awkward hosts, and describes them with `ts-play init --template rabbitmq`.
 * @param reused the programs whose builds may come from earlier specs
 * @param files more files of the project
 */
export async function initCluster(
  project: UserProject,
  reused: readonly string[],
  files: Readonly<Record<string, string>>,
): Promise<void> {
  const hosts = [...BROKERS, SPARE];
  const options = {
    template: 'rabbitmq',
    brokers: BROKERS.map((host, index) => `${host}=192.0.2.${11 + index}`).join(),
    proxies: PROXIES.join(),
    spares: `${SPARE}=192.0.2.14`,
    vip: `${VIP}/24`,
    user: 'ops',
  };
  const args = Object.entries(options).flatMap(([name, value]) => [`--${name}`, value]);
  // `init` runs outside the lab's network, where these addresses are not the lab's hosts.
  await Promise.all([project.create([...args, '--no-host-keys']), freshLab(hosts)]);
  await Promise.all(hosts.map(makeAwkward));
  await useBashAsSh('hadoop001');
  // This server replaces upstream's servers. The checksums are the built-in ones.
  const mirror = await project.serveSources();
  for (const program of reused) await project.reuseBuilds(program);
  await project.handOver({
    'group_vars/all/mirror.yml': `haproxy_source: ${mirror}/haproxy-2.6.12.tar.gz\nkeepalived_source: ${mirror}/keepalived-2.2.7.tar.gz\n`,
    [MIRRORED.path]: MIRRORED.text,
    // The lab has these sources; the spec `proxy-sources` builds newer versions.
    'group_vars/proxies.yml': 'haproxy_version: 2.6.12\nkeepalived_version: 2.2.7\n',
    ...files,
  });
}
