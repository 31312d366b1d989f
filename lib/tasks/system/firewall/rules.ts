import { BlockList, isIPv6 } from 'node:net';

/** The first and the last port. */
export type Range = readonly [number, number];

/** Packets. A missing property stands for all values. */
export interface Traffic {
  readonly protocol?: string | undefined;
  readonly ports?: Range | undefined;
  /** An address or a network; for outgoing packets, that of the receiver. */
  readonly from?: string | undefined;
  /** The named service of which it is one part. */
  readonly service?: Service | undefined;
}

/** A service of firewalld, or an application of ufw. */
export interface Service {
  readonly name: string;
  readonly parts: readonly Traffic[];
}

export interface Rule extends Traffic {
  readonly allows: boolean;
  /** It has conditions that are not evaluated here, such as an interface or an IP set. */
  readonly isConditional?: boolean;
  /** The rule in the words of its program; all parts of a service have the same. Missing if it can't be removed. */
  readonly words?: readonly string[] | undefined;
  /** In an edit: `words` are a source or a rich rule as the task gives it, and the traffic says nothing. */
  readonly isEntry?: boolean;
  /** Only in ufw. */
  readonly comment?: string | undefined;
  /** In firewalld, lower numbers come first. */
  readonly priority?: number;
}

/** Rules of which the first match decides: a zone of firewalld, now or after a reload; or those of ufw for one IP version. */
export interface Chain {
  readonly name: string;
  readonly isPermanent: boolean;
  /** Only in ufw. */
  readonly isOutgoing?: boolean;
  /** The senders that it is for. */
  readonly sources: readonly string[];
  readonly interfaces: readonly string[];
  readonly rules: readonly Rule[];
  /** Only in firewalld: the texts of all rich rules, also of those that decide about no port. */
  readonly richRules?: readonly string[];
  /** For packets that match no rule. */
  readonly allows: boolean;
}

export interface Edit {
  /** `policy` changes the chain's `allows` to that of the rule. */
  readonly how: 'append' | 'prepend' | 'remove' | 'comment' | 'policy';
  readonly rule: Rule;
  readonly chain: Chain;
}

/** From `80`, `6000-6500` or `6000:6500`. */
export function rangeOf(text: string | number): Range {
  const [first = Number.NaN, last = first] = String(text).split(/[-:]/).map(Number);
  return [first, last];
}

export function rangeText([first, last]: Range, separator = '-'): string {
  return first === last ? String(first) : `${first}${separator}${last}`;
}

/** As in `80/tcp from 10.0.0.0/8`, `http` or `outgoing 53/udp`. */
export function trafficText({ protocol = 'all', ports, from, service }: Traffic, isOutgoing = false): string {
  const peer = from === undefined || prefixOf(from) === 0 ? '' : ` ${isOutgoing ? 'to' : 'from'} ${from}`;
  const what = service?.name ?? `${ports ? `${rangeText(ports)}/` : ''}${protocol}`;
  return `${isOutgoing ? 'outgoing ' : ''}${what}${peer}`;
}

/** One item for each part of a service. */
export function partsOf<T extends Traffic>(whole: T): readonly T[] {
  return (whole.service?.parts ?? [{}]).map((part) => ({ ...whole, ...part }));
}

/** In the order in which firewalld applies them. */
export function byPriority(rules: readonly Rule[]): readonly Rule[] {
  return rules.toSorted(
    (a, b) => (a.priority ?? 0) - (b.priority ?? 0) || Number(a.allows) - Number(b.allows),
  );
}

/** Both programs also accept the number of a protocol. */
export function protocolOf(word: string | undefined): string | undefined {
  return word === '112' ? 'vrrp' : word;
}

export function familyOf(network: string): 'ipv4' | 'ipv6' {
  return isIPv6(addressOf(network)) ? 'ipv6' : 'ipv4';
}

export function prefixOf(network: string): number {
  return Number(network.split('/')[1] ?? (familyOf(network) === 'ipv6' ? 128 : 32));
}

function addressOf(network: string): string {
  return network.replace(/\/\d+$/, '');
}

export function isNetwork(text: string): boolean {
  return isInNetwork(text, text);
}

/** False for a text that is no network, such as the name of an IP set. */
export function isInNetwork(inner: string | undefined, outer: string | undefined): boolean {
  if (outer === undefined || inner === undefined) return outer === undefined;
  const family = familyOf(outer);
  if (familyOf(inner) !== family || prefixOf(inner) < prefixOf(outer)) return false;
  try {
    const list = new BlockList();
    list.addSubnet(addressOf(outer), prefixOf(outer), family);
    return list.check(addressOf(inner), family);
  } catch {
    return false;
  }
}

const ALL: Range = [0, 65535];

export function isWithin(inner: Traffic, outer: Traffic): boolean {
  const [own, other] = [inner.ports ?? ALL, outer.ports ?? ALL];
  return (
    (outer.protocol ?? inner.protocol) === inner.protocol &&
    own[0] >= other[0] &&
    own[1] <= other[1] &&
    isInNetwork(inner.from, outer.from)
  );
}

export function isSame(one: Traffic, other: Traffic): boolean {
  return isWithin(one, other) && isWithin(other, one);
}

export function hasOverlap(one: Traffic, other: Traffic): boolean {
  const [a, b] = [portsOf(one), portsOf(other)];
  return (
    (one.protocol ?? other.protocol) === (other.protocol ?? one.protocol) &&
    a[0] <= b[1] &&
    b[0] <= a[1] &&
    (isInNetwork(one.from, other.from) || isInNetwork(other.from, one.from))
  );
}

/** The packets of both, which must overlap. */
export function commonPart(one: Traffic, other: Traffic): Traffic {
  const [a, b] = [one.ports, other.ports];
  return {
    protocol: one.protocol ?? other.protocol,
    ports: a && b ? [Math.max(a[0], b[0]), Math.min(a[1], b[1])] : (a ?? b),
    from: isInNetwork(one.from, other.from) ? one.from : other.from,
  };
}

/** VRRP has no ports, so no rule for a port matches it. */
function portsOf({ protocol, ports }: Traffic): Range {
  return ports ?? (protocol === 'vrrp' ? [0, 0] : ALL);
}

/** The rule that allows all of the traffic, or else denies some of its ports. Bans of some of its senders don't count. */
export function decidingRule({ rules }: Chain, traffic: Traffic): Rule | undefined {
  return rules.find(
    (rule) =>
      !rule.isConditional &&
      (rule.allows
        ? isWithin(traffic, rule)
        : hasOverlap(traffic, rule) && isInNetwork(traffic.from, rule.from)),
  );
}

/** Whether all of the traffic passes. */
export function isOpen(chain: Chain, traffic: Traffic): boolean {
  return (decidingRule(chain, traffic) ?? chain).allows;
}

/** Whether none of the traffic passes. */
export function isClosed(chain: Chain, traffic: Traffic): boolean {
  const first = chain.rules.find((rule) =>
    rule.allows ? hasOverlap(traffic, rule) : !rule.isConditional && isWithin(traffic, rule),
  );
  return !(first ?? chain).allows;
}
