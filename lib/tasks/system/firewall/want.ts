import { isNetwork, rangeOf, type Traffic } from './rules.ts';

/** Incoming traffic that the host's firewalld or ufw lets in or not, now and after a reboot. */
export interface FirewallWant {
  /** A port, a range as in `'6000-6500'`, or a list of these. */
  readonly port?: number | string | readonly (number | string)[] | undefined;
  /** `vrrp` has no ports, and needs ufw 0.36.2. Default `tcp`. */
  readonly protocol?: 'tcp' | 'udp' | 'vrrp' | undefined;
  /** Addresses or networks, as in `10.0.0.0/8`. Default: all senders. */
  readonly from?: string | readonly string[] | undefined;
  /** `closed` removes the rules for this traffic, and denies it if a wider rule or the default still allows it. Default `open`. */
  readonly state?: 'open' | 'closed' | undefined;
  /** Close the ports to senders that are not in `from`. Wider rules for certain senders stay, such as for a trusted network. */
  readonly exclusive?: boolean | undefined;
  /** Turn the firewall on or off, after the rules have changed. Default: it stays as it is, and only stores the rules while it is off. */
  readonly enabled?: boolean | undefined;
  /** Only for firewalld. Default: the zone of the sender, or else of the interface that has the route to it, or the default route. */
  readonly zone?: string | undefined;
  /** Default: the one that runs, or else the one that is installed. */
  readonly backend?: 'firewalld' | 'ufw' | undefined;
}

/** One item for each port or range, without senders. */
export function portsOf({ port = [], protocol = 'tcp' }: FirewallWant): readonly Traffic[] {
  return protocol === 'vrrp'
    ? [{ protocol }]
    : [port].flat().map((each) => ({ protocol, ports: rangeOf(each) }));
}

/** One item for each port and sender. */
export function trafficOf(want: FirewallWant): readonly Traffic[] {
  return portsOf(want).flatMap((ports) => [want.from].flat().map((from) => ({ ...ports, from })));
}

const CHOICES = {
  protocol: ['tcp', 'udp', 'vrrp'],
  state: ['open', 'closed'],
  backend: ['firewalld', 'ufw'],
};

export function validate(want: FirewallWant): void {
  const { port, protocol, from, state, exclusive, enabled, zone } = want;
  for (const name of ['protocol', 'state', 'backend'] as const) {
    const value = want[name];
    if (value !== undefined && !CHOICES[name].includes(value))
      throw new Error(`firewall has no ${name} '${value}': use one of ${CHOICES[name].join(', ')}`);
  }
  if (protocol === 'vrrp' && port !== undefined) throw new Error('vrrp has no ports: remove port');
  if (
    portsOf(want).length === 0 &&
    (enabled === undefined || (protocol ?? from ?? state ?? zone) !== undefined)
  )
    throw new Error("firewall needs a port, or protocol: 'vrrp', or only enabled");
  for (const each of [port ?? []].flat()) {
    const [first, last] = rangeOf(each);
    if (!/^\d+([-:]\d+)?$/.test(String(each)) || first < 1 || first > last || last > 65535)
      throw new Error(`'${each}' is neither a port from 1 to 65535 nor a range as in '6000-6500'`);
  }
  for (const each of [from ?? []].flat())
    if (!isNetwork(each))
      throw new Error(`from: '${each}' is neither an IP address nor a network as in 10.0.0.0/8`);
  if (exclusive && (from === undefined || state === 'closed'))
    throw new Error("exclusive needs from and state: 'open'");
  if (!exclusive && from?.length === 0)
    throw new Error('from is empty: name the senders, or remove it for all');
}
