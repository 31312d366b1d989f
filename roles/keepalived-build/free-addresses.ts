import { defineFact, type Fact, type Gate, sh } from '../../lib/index.ts';
import { readProxyMembership } from '../domain/former-proxies/membership.ts';
import { virtualAddresses } from '../domain/keepalived/instances.ts';
import { addressFact, misplaced } from '../domain/keepalived/vip.ts';
import { keepalivedSettings, managesKeepalived } from '../domain/settings/keepalived.ts';

interface Neighbours {
  /** The hardware addresses of the host itself. */
  readonly own: readonly string[];
  /** The hardware address that answers for an IPv4 address. */
  readonly answers: readonly (readonly [address: string, mac: string])[];
}

/**
 * Makes the kernel ask by ARP for those addresses that are in a network of the host, with one datagram to the discard port. A
 * machine answers ARP even behind its firewall. The kernel's cache may be outdated, so its entries are dropped first.
 */
function askNeighbours(addresses: readonly string[]): Fact<Neighbours> {
  return defineFact({
    name: 'machines with the virtual addresses',
    fresh: true,
    script: sh`ip -o link show
for address in ${addresses}; do
  case $(ip -o route get "$address" 2>/dev/null) in '' | *' via '*) continue ;; esac
  ip neigh flush to "$address"
  bash -c 'echo >"/dev/udp/$0/9"' "$address"
done 2>/dev/null
sleep 0.3
for address in ${addresses}; do ip neigh show to "$address" nud reachable; done`,
    parse: ({ stdout }) => ({
      own: stdout.match(/(?<=link\/ether )\S+/g) ?? [],
      answers: [...stdout.matchAll(/^(\S+) .*lladdr (\S+)/gm)].map(([, address = '', mac = '']) => [
        address,
        mac,
      ]),
    }),
  });
}

/** No other machine has a virtual address that the proxies are about to take. */
export const freeAddresses: Gate = {
  name: 'no other machine has a virtual address',
  at: ['preflight'],
  async check(context) {
    const { next, playHosts, query } = context;
    const vips = virtualAddresses(
      next.filter(
        (host) =>
          managesKeepalived(host) && host.setting(keepalivedSettings, 'keepalived_vips_in_use') === 'refuse',
      ),
    );
    if (vips.length === 0) return [];
    const seen = await query(playHosts, addressFact);
    const unheld = misplaced(vips, seen).flatMap(({ vip, holders }) => (holders.length === 0 ? vip : []));
    // A proxy that does not answer may be the holder.
    if (unheld.length === 0 || seen.size < playHosts.length) return [];
    // This run stops the former proxies.
    const { former } = await readProxyMembership(context);
    const views = [...(await query([...playHosts, ...former], askNeighbours(unheld))).values()];
    const ours = views.flatMap(({ own }) => own);
    const taken = new Map(views.flatMap(({ answers }) => answers).filter(([, mac]) => !ours.includes(mac)));
    return [...taken].map(
      ([vip, mac]) =>
        `${vip} belongs to another machine, which has the hardware address ${mac}: choose a free virtual IP, or stop Keepalived there if it is a former proxy. If the network answers for unused addresses, as in some clouds, set keepalived_vips_in_use: take`,
    );
  },
};
