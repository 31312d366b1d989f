import { posix } from 'node:path';
import { defineFact, type HostView, type StepContext, sh } from '../../../lib/index.ts';
import { askDeployedKeepalived } from './deployed.ts';

const NETWORKS = '/etc/systemd/network';
const DROP_IN = 'ts-play-keepalived.conf';

/** An interface that systemd-networkd manages. */
export interface Link {
  /** The path of ts-play's drop-in for the interface's .network file. */
  readonly dropIn: string;
  /** Whether systemd-networkd keeps the addresses of other programs when it starts. */
  readonly keepsAddresses: boolean;
}

/** By interface. It reads the state files of systemd-networkd, because `networkctl` can start a service that is stopped. */
export const askLinks = defineFact<ReadonlyMap<string, Link>>({
  name: 'interfaces of systemd-networkd',
  script: sh`[ -d /run/systemd/netif/links ] || exit 0
for device in /sys/class/net/*/ifindex; do
  read -r index <"$device" && [ -f "/run/systemd/netif/links/$index" ] || continue
  network=$(sed -n 's/^NETWORK_FILE=//p' "/run/systemd/netif/links/$index")
  [ -n "$network" ] || continue
  device=\${device%/*} name=\${network##*/}
  printf 'link %s %s\n' "\${device##*/}" "$name"
  grep -hs '^ *KeepConfiguration *=' "$network" "/run/systemd/network/$name.d"/*.conf ${NETWORKS}/"$name.d"/*.conf || :
done`,
  parse: ({ stdout }) =>
    new Map(
      [...stdout.matchAll(/^link (\S+) (.+)((?:\n(?!link ).*)*)/gm)].map(
        ([, device = '', name, settings = '']) => [
          device,
          {
            dropIn: `${NETWORKS}/${name}.d/${DROP_IN}`,
            keepsAddresses: /= *(static|yes|true|on|1)\s*$/i.test(settings),
          },
        ],
      ),
    ),
});

export function isDropIn(path: string): boolean {
  return path.startsWith(`${NETWORKS}/`) && posix.basename(path) === DROP_IN;
}

/** The interface on which ts-play has configured Keepalived, by host. Hosts on which systemd-networkd does not manage it are missing. */
export async function keepalivedLinks(
  { query }: Pick<StepContext<unknown>, 'query'>,
  hosts: readonly HostView[],
): Promise<ReadonlyMap<string, Link>> {
  const [links, deployed] = await Promise.all([query(hosts, askLinks), query(hosts, askDeployedKeepalived)]);
  return new Map(
    hosts.flatMap(({ name }) => {
      const link = links.get(name)?.get(deployed.get(name)?.instances[0]?.interface ?? '');
      return link === undefined ? [] : [[name, link]];
    }),
  );
}
