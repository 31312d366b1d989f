import { parseRichRule } from './rich-rule.ts';
import { isNetwork, rangeOf, type Traffic } from './rules.ts';

/**
 * Rules of firewalld or ufw take effect immediately, persist, and may not close the run's SSH port. If two rules in the
 * same [step](../../../../docs/start/first-playbook.md#glossary) match the same traffic, the more specific rule wins,
 * regardless of task order.
 */
export interface FirewallWant {
  /** A port, a range as in `'6000-6500'`, or a list of these. */
  readonly port?: number | string | readonly (number | string)[] | undefined;
  /**
   * The services to open or close. With firewalld, use its service names. With ufw, use application profiles such as
   * `'Nginx Full'`, or names from `/etc/services`.
   */
  readonly service?: string | readonly string[] | undefined;
  /**
   * Omit `port` for `vrrp`. `all` matches every protocol, and applies to the networks in `from` or `to`. Default `tcp`.
   */
  readonly protocol?: 'tcp' | 'udp' | 'vrrp' | 'all' | undefined;
  /** Addresses or networks, as in `10.0.0.0/8`. Default: all senders. */
  readonly from?: string | readonly string[] | undefined;
  /** The direction of the traffic. Only ufw supports `out`. Default `in`. */
  readonly direction?: 'in' | 'out' | undefined;
  /** Destination addresses or networks, for outgoing traffic. Default: all receivers. */
  readonly to?: string | readonly string[] | undefined;
  /**
   * `closed` removes the rules that allow this traffic, and adds a deny rule if the traffic would still pass. With
   * `from` or `to`, `closed` always adds a deny rule, which stays if you later open the port to everyone. `absent` only
   * removes the rule that allows exactly this traffic. Default `open`; `present` for `richRule` and `sources`.
   */
  readonly state?: 'open' | 'closed' | 'present' | 'absent' | undefined;
  /** Close the ports to senders that are not in `from`. A broader rule for a specific sender is kept. */
  readonly exclusive?: boolean | undefined;
  /** Only for ufw: the rule's comment. Default: unchanged. */
  readonly comment?: string | undefined;
  /** The default policy for this `direction`. It can be changed only with ufw. Default: unchanged. */
  readonly policy?: 'open' | 'closed' | undefined;
  /** Turn the firewall on or off. The task updates the rules first. Default: unchanged. */
  readonly enabled?: boolean | undefined;
  /**
   * The firewalld zone. Default: the zone that handles the `from` addresses; if `from` is not set, the zone of the
   * default route's interface.
   */
  readonly zone?: string | undefined;
  /** Only for firewalld: addresses or networks to assign to `zone`. */
  readonly sources?: string | readonly string[] | undefined;
  /**
   * Only for firewalld: a rich rule, for example for logging or rate limits. The lockout check does not evaluate
   * IP sets, destinations or forwarded ports, so wrap a rule that uses them in `confirmed`.
   */
  readonly richRule?: string | undefined;
  /** The firewall to configure. Default: the running firewall, or else the installed one. */
  readonly backend?: 'firewalld' | 'ufw' | undefined;
}

/** Returns the traffic of a named service. */
type Lookup = (service: string) => readonly Traffic[];

/** Before the host is known, a service has only its name. */
const byName: Lookup = (name) => [{ service: { name, parts: [] } }];

/** One item for each port or range, without senders. */
export function portsOf(
  { port = [], protocol = 'tcp', service = [] }: FirewallWant,
  lookup = byName,
): readonly Traffic[] {
  if (protocol === 'all') return [{}];
  const own =
    protocol === 'vrrp' ? [{ protocol }] : [port].flat().map((each) => ({ protocol, ports: rangeOf(each) }));
  return [...own, ...[service].flat().flatMap(lookup)];
}

/** One item for each port and sender or receiver. */
export function trafficOf(want: FirewallWant, lookup = byName): readonly Traffic[] {
  return portsOf(want, lookup).flatMap((ports) =>
    [want.from ?? want.to].flat().map((from) => ({ ...ports, from })),
  );
}

const OF_TRAFFIC = ['port', 'service', 'protocol', 'from', 'to', 'exclusive', 'comment'] as const;

export function validate(want: FirewallWant): void {
  const isEntry = (want.richRule ?? want.sources) !== undefined;
  const states = isEntry ? ['present', 'absent'] : ['open', 'closed', 'absent'];
  if (want.state !== undefined && !states.includes(want.state))
    throw new Error(`firewall has no state '${want.state}': use one of ${states.join(', ')}`);
  for (const name of ['from', 'to', 'sources'] as const) {
    for (const each of [want[name] ?? []].flat())
      if (!isNetwork(each))
        throw new Error(`${name}: '${each}' is neither an IP address nor a network as in 10.0.0.0/8`);
    if (want[name]?.length === 0 && !(name === 'from' && want.exclusive))
      throw new Error(`${name} is empty: name the addresses, or remove it`);
  }
  if (isEntry) validateEntry(want);
  else validateTraffic(want);
}

function validateEntry(want: FirewallWant): void {
  const other = OF_TRAFFIC.find((name) => want[name] !== undefined);
  if (other) throw new Error(`richRule and sources can't have ${other}: write a second firewall task`);
  if (want.sources !== undefined && want.zone === undefined) throw new Error('sources needs zone');
  if (want.richRule !== undefined) parseRichRule(want.richRule);
}

function validateTraffic(want: FirewallWant): void {
  const { port, service, protocol, from, to, direction, state, exclusive, comment, policy, enabled, zone } =
    want;
  if (protocol === 'vrrp' && port !== undefined) throw new Error('vrrp has no ports: remove port');
  if (protocol === 'all' && ((port ?? service) !== undefined || (from ?? to) === undefined || exclusive))
    throw new Error("protocol: 'all' needs from or to, and no port, service or exclusive");
  if (service !== undefined && protocol !== undefined && protocol !== 'vrrp' && port === undefined)
    throw new Error('a service has its own protocols: remove protocol');
  const isSetting = policy !== undefined || (enabled !== undefined && (zone ?? direction) === undefined);
  if (
    portsOf(want).length === 0 &&
    (!isSetting || (protocol ?? from ?? to ?? state ?? comment) !== undefined)
  )
    throw new Error(
      "firewall needs a port, a service or protocol: 'vrrp' or 'all'; or only enabled or policy",
    );
  for (const each of [port ?? []].flat()) {
    const [first, last] = rangeOf(each);
    if (!/^\d+([-:]\d+)?$/.test(String(each)) || first < 1 || first > last || last > 65535)
      throw new Error(`'${each}' is neither a port from 1 to 65535 nor a range as in '6000-6500'`);
  }
  if (direction === 'out' ? from !== undefined : to !== undefined)
    throw new Error('"from" is for incoming traffic, and "to" is for direction: \'out\'');
  if (exclusive && (from === undefined || (state ?? 'open') !== 'open'))
    throw new Error("exclusive needs from and state: 'open'");
  if (comment !== undefined && !/^[^'\p{Cc}]+$/u.test(comment))
    throw new Error("ufw's comments are one line without a single quote: change comment");
  if (/^(?:in|out|log|log-all)$/.test(comment ?? ''))
    throw new Error(`ufw would interpret the comment '${comment}' as a keyword: add a word to it`);
}
