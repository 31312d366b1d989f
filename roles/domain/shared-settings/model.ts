import { createHash } from 'node:crypto';
import type { Fact, GateContext, HostView } from '../../../lib/index.ts';
import type { Part } from '../role-parts.ts';

export type Context = Pick<GateContext, 'query' | 'group'>;

/** The values that a side of a shared setting can have on one host. Undefined means that there is nothing to compare. */
export interface Values<V> {
  /** Read from the host. */
  readonly deployed: V | undefined;
  /** The value after a run of the selected parts. */
  after(isSelected: (part: Part) => boolean): V | undefined;
}

/** One program's half of a shared setting. Its values are plain data. */
export interface Side<V> {
  /** For messages, as in `HAProxy`. */
  readonly program: string;
  /** The tasks that can change the value. */
  readonly parts: readonly Part[];
  /** The value belongs to the whole cluster, so the parts change it if they run on any broker. */
  readonly isClusterWide?: boolean;
  /** The value depends on the peer. */
  readonly isPerPeer?: boolean;
  /** Undefined if the host does not answer. */
  read(host: HostView, context: Context, peer: HostView): Promise<Values<V> | undefined>;
}

export type Pair = readonly [HostView, HostView];

/** The hosts whose settings are compared. */
export interface Site {
  readonly brokers: readonly HostView[];
  readonly proxies: readonly HostView[];
}

/** The pairs of hosts that share a setting. */
export interface Relation {
  candidates(site: Site, context: Context): readonly Pair[];
  /** For a relation that only the hosts can confirm. */
  holds?(pair: Pair, context: Context): Promise<boolean>;
}

/** A row of the table of shared settings. */
export interface SharedSetting<A = unknown, B = unknown> {
  /** A noun phrase that names the variables. */
  readonly name: string;
  readonly between: Relation;
  readonly sides: readonly [Side<A>, Side<B>];
  agree(first: A, second: B, pair: Pair): boolean;
  /** For a setting that only a majority of the brokers in the relation needs. */
  readonly majority?: {
    /** Whether a broker with this value on the first side counts for the majority. */
    counts(value: A): boolean;
    /** The number of voters, which includes brokers that only these hosts can reach. */
    total(hosts: readonly HostView[], context: Context): Promise<number>;
  };
  /** The result of a disagreement, as a clause. */
  readonly otherwise: string;
  /** Other checks reject variables that contradict each other, because that depends on unmanaged files. */
  readonly isValidatedElsewhere?: boolean;
}

/** A side that one part sets from the host's variables. */
export function writtenSide<F, V>(side: {
  readonly program: string;
  readonly part: Part;
  readonly fact: Fact<F>;
  isManaged?(host: HostView): boolean;
  deployed(found: F, host: HostView): V | undefined;
  wanted(host: HostView, found: F, context: Context): V | undefined;
}): Side<V> {
  return {
    program: side.program,
    parts: [side.part],
    async read(host, context) {
      if (side.isManaged?.(host) === false) return NOTHING;
      const [answer] = await context.query([host], side.fact);
      if (answer === undefined) return undefined;
      const [, found] = answer;
      const deployed = side.deployed(found, host);
      return {
        deployed,
        after: (isSelected) => (isSelected(side.part) ? side.wanted(host, found, context) : deployed),
      };
    },
  };
}

/** For a host that does not have the program. */
export const NOTHING: Values<never> = { deployed: undefined, after: () => undefined };

export async function factOf<T>(host: HostView, { query }: Context, fact: Fact<T>): Promise<T | undefined> {
  return (await query([host], fact)).get(host.name);
}

/** Passwords are compared by the output of `sha256sum`. */
export function digestOf(text: string): string {
  return createHash('sha256').update(text).digest('hex');
}
