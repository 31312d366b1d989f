// Compares the connections that rules of pg_hba.conf match.
import { BlockList, isIPv6 } from 'node:net';

/** A database or a user in a rule. Only the server knows what a `pattern` matches, such as `+group` or `sameuser`. */
export interface Name {
  readonly kind: 'name' | 'all' | 'replication' | 'pattern';
  readonly text: string;
}

/** Connections with one database and one user. */
export interface Scope {
  readonly type: string;
  readonly database: Name;
  readonly user: Name;
  /** A network with its prefix length, a keyword or a host name. Empty for `local`. */
  readonly address: string;
}

/** A scope, and how its clients log in. */
export interface Entry extends Scope {
  readonly method: string;
  readonly options: readonly string[];
}

const OPPOSITES = ['hostnossl hostssl', 'hostgssenc hostnogssenc', 'hostgssenc hostssl'];

export function nameIn(column: 'database' | 'user', text: string, isQuoted: boolean): Name {
  if (text.startsWith('/')) return { kind: 'pattern', text };
  if (isQuoted) return { kind: 'name', text };
  if (text === 'all' || (column === 'database' && text === 'replication')) return { kind: text, text };
  const pattern = column === 'user' ? /^\+/ : /^same(?:user|role|group)$/;
  return { kind: pattern.test(text) ? 'pattern' : 'name', text };
}

/** One entry for each pair of a database and a user. */
export function entriesOf(
  rest: Omit<Entry, 'database' | 'user'>,
  databases: readonly Name[],
  users: readonly Name[],
): readonly Entry[] {
  return databases.flatMap((database) => users.map((user) => ({ ...rest, database, user })));
}

function coversName(wide: Name, narrow: Name): boolean {
  if (wide.kind === 'all') return narrow.kind !== 'replication';
  return wide.kind === narrow.kind && wide.text === narrow.text;
}

function canShareName(one: Name, other: Name): boolean {
  if ((one.kind === 'replication') !== (other.kind === 'replication')) return false;
  return one.kind !== 'name' || other.kind !== 'name' || one.text === other.text;
}

function coversAddress(wide: string, narrow: string): boolean {
  if (wide === 'all' || wide === narrow) return true;
  const [[network = '', bits], [address = '', narrowBits]] = [wide.split('/'), narrow.split('/')];
  if (!(Number(bits) <= Number(narrowBits)) || isIPv6(network) !== isIPv6(address)) return false;
  const [list, family] = [new BlockList(), isIPv6(network) ? 'ipv6' : 'ipv4'] as const;
  list.addSubnet(network, Number(bits), family);
  return list.check(address, family);
}

/** Whether `wide` certainly matches every connection that `narrow` matches. */
export function isCovering(wide: Scope, narrow: Scope): boolean {
  return (
    (wide.type === narrow.type || (wide.type === 'host' && narrow.type !== 'local')) &&
    coversName(wide.database, narrow.database) &&
    coversName(wide.user, narrow.user) &&
    coversAddress(wide.address, narrow.address)
  );
}

/** Whether a connection may match both. */
export function canOverlap(one: Scope, other: Scope): boolean {
  return (
    (one.type === 'local') === (other.type === 'local') &&
    !OPPOSITES.includes([one.type, other.type].sort().join(' ')) &&
    canShareName(one.database, other.database) &&
    canShareName(one.user, other.user) &&
    (!one.address.includes('/') ||
      !other.address.includes('/') ||
      coversAddress(one.address, other.address) ||
      coversAddress(other.address, one.address))
  );
}

export function isSameLogin(one: Entry, other: Entry): boolean {
  return one.method === other.method && one.options.toSorted().join() === other.options.toSorted().join();
}

export function isSameEntry(one: Entry, other: Entry): boolean {
  return isSameLogin(one, other) && isCovering(one, other) && isCovering(other, one);
}

/** Whether these entries certainly let no such connection in. */
export function isRejected(entries: readonly Entry[], connection: Scope): boolean {
  const first = entries.find((entry) =>
    entry.method === 'reject' ? isCovering(entry, connection) : canOverlap(entry, connection),
  );
  return first === undefined || first.method === 'reject';
}
