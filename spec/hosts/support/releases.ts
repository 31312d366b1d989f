import { join } from 'node:path';
import { localFile } from '../../../lib/tasks/files/support/checksum.ts';
import { command, LAB, lab, on } from './lab.ts';

/** Where Erlang is installed on the hosts. */
const ERLANG = '/opt/erlang';

/** A release of RabbitMQ from conda-forge, packed like its generic Unix build. @returns a value for `rabbit_source` */
export async function brokerRelease(version: string, folder: string): Promise<object> {
  const prefix = join(folder, version);
  const path = join(folder, `rabbitmq-server-generic-unix-${version}.tar`);
  await fetchPackage(prefix, '--no-deps', `rabbitmq-server=${version}`);
  await succeed('tar', '-cf', path, '-C', join(prefix, 'lib'), 'rabbitmq');
  return { tarball: { path, sha256: localFile(path).sha256 } };
}

/** Removes Debian's broker and Erlang from the hosts, and installs a release of Erlang from conda-forge. */
export async function onlyErlang(version: string, hosts: readonly string[], folder: string): Promise<void> {
  const prefix = join(folder, 'erlang');
  await fetchPackage(prefix, '--relocate-prefix', ERLANG, `erlang=${version}`);
  await succeed('tar', '-cf', `${prefix}.tar`, '--exclude=perl5', '-C', prefix, 'lib');
  const ssh = `/var/lib/ts-play/labs/${LAB}/ssh_config`;
  await Promise.all(
    hosts.map(async (host) => {
      await lab('enter', '--', 'scp', '-q', '-F', ssh, `${prefix}.tar`, `${host}:/root/`);
      await on(
        host,
        `set -e
systemctl stop rabbitmq-server epmd.socket epmd
apt-get -y purge rabbitmq-server erlang-base
rm -rf /var/lib/rabbitmq
mkdir ${ERLANG}
tar -xf /root/erlang.tar -C ${ERLANG}
for name in erl erl_call epmd escript; do ln -s ${ERLANG}/lib/erlang/bin/$name /usr/local/bin; done`,
      );
    }),
  );
}

export async function fetchPackage(prefix: string, ...args: readonly string[]): Promise<void> {
  await succeed('micromamba', 'create', '-q', '-y', '-c', 'conda-forge', '-p', prefix, ...args);
}

async function succeed(...argv: readonly string[]): Promise<void> {
  const { code, stderr } = await command(argv).catch((cause: unknown) => {
    throw new Error(`this spec needs the program ${argv[0]}`, { cause });
  });
  if (code !== 0) throw new Error(`${argv.join(' ')}: ${stderr}`);
}
