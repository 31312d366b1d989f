import { isDeepStrictEqual } from 'node:util';
import type { HostView } from '../../../lib/index.ts';
import { LEFTOVERS, type Part, type Status } from '../role-parts.ts';
import { backendsOf } from '../settings/haproxy.ts';
import type { Context, Pair, SharedSetting, Side, Site, Values } from './model.ts';

/** What a real or a proposed run performs. */
export type Selection = (host: HostView, part: Part) => Status;

/** Two hosts, or two programs on one host, that a run would leave in disagreement. */
export interface Conflict {
  readonly setting: SharedSetting;
  readonly pair: Pair;
  /** `partial`: a larger run would work. `inventory`: the variables disagree too. */
  readonly cause: 'partial' | 'inventory' | 'unreachable';
  /** The excluded parts that would change one of the sides. */
  readonly missing: readonly { readonly host: HostView; readonly part: Part }[];
}

/** One side of a setting on one host, in one run. */
interface End {
  readonly host: HostView;
  /** The parts that certainly run. */
  readonly selected: readonly Part[];
  /** The parts that may run. */
  readonly possible: readonly Part[];
  /** The parts that may not run. */
  readonly omitted: readonly Part[];
  read(): Promise<Values<unknown> | undefined>;
}

type ReadEnd = End & Values<unknown>;

/** Compares what a run would write with what the other hosts and roles have deployed. Each value is read at most once. */
export class Comparison {
  readonly #settings: readonly SharedSetting[];
  readonly #site: Site;
  readonly #context: Context;
  readonly #values = new Map<Side<unknown>, Map<string, ReturnType<End['read']>>>();

  constructor(settings: readonly SharedSetting[], site: Site, context: Context) {
    this.#settings = settings;
    this.#site = site;
    this.#context = context;
  }

  async conflicts(selection: Selection): Promise<readonly Conflict[]> {
    const statuses = new Map<Part, Map<string, Status>>();
    const cached: Selection = (host, part) => lookUp(statuses, part, host.name, () => selection(host, part));
    const found = this.#settings.flatMap((setting) =>
      setting.between
        .candidates(this.#site, this.#context)
        .map((pair) => this.#compare(setting, pair, cached)),
    );
    return (await Promise.all(found)).filter((conflict) => conflict !== undefined);
  }

  async #compare(setting: SharedSetting, pair: Pair, selection: Selection): Promise<Conflict | undefined> {
    const first = this.#end(setting.sides[0], pair[0], pair[1], selection);
    const second = this.#end(setting.sides[1], pair[1], pair[0], selection);
    if (first.omitted.length + second.omitted.length === 0) return undefined;
    // Hosts outside the run are contacted only if the run changes the setting.
    if (!(await Promise.all([first, second].map(isChanging))).includes(true)) return undefined;
    const [a, b] = await Promise.all([withValues(first), withValues(second)]);
    const cause = a && b ? causeOf(setting, pair, a, b) : unreachableCause(setting, a ?? b);
    if (cause === undefined || (await setting.between.holds?.(pair, this.#context)) === false)
      return undefined;
    if (await this.#hasMajority(setting, pair[0], selection)) return undefined;
    return { setting, pair, cause, missing: [a, b].flatMap((end) => (end ? missingOf(end) : [])) };
  }

  async #hasMajority(setting: SharedSetting, host: HostView, selection: Selection): Promise<boolean> {
    const { majority, between, sides } = setting;
    if (majority === undefined) return false;
    const { brokers } = this.#site;
    const isRelated = await Promise.all(
      brokers.map((broker) => between.holds?.([host, broker], this.#context)),
    );
    const related = brokers.filter((_, index) => isRelated[index] !== false);
    const ends = await Promise.all(
      related.map((broker) => withValues(this.#end(sides[0], broker, host, selection))),
    );
    const values = ends.map((end) => end && valueAfter(end, end.possible));
    const votes = values.filter((value) => value !== undefined && majority.counts(value)).length;
    return votes > (await majority.total(related, this.#context)) / 2;
  }

  #end(side: Side<unknown>, host: HostView, peer: HostView, selection: Selection): End {
    const actors = side.isClusterWide ? backendsOf(peer, this.#context) : [host];
    const having = (...statuses: readonly Status[]) =>
      side.parts.filter((part) => actors.some((actor) => statuses.includes(selection(actor, part))));
    const selected = having('selected');
    return {
      host,
      selected,
      possible: having('selected', 'uncertain'),
      omitted: side.parts.filter((part) => !selected.includes(part)),
      read: () => this.#read(side, host, peer),
    };
  }

  #read(side: Side<unknown>, host: HostView, peer: HostView): ReturnType<End['read']> {
    const key = side.isPerPeer ? `${host.name}\n${peer.name}` : host.name;
    return lookUp(this.#values, side, key, () =>
      side.read(host, this.#context, peer).then((read) => read && memoized(read, side)),
    );
  }
}

function lookUp<K, V>(cache: Map<K, Map<string, V>>, group: K, key: string, compute: () => V): V {
  const known = cache.get(group) ?? new Map<string, V>();
  const value = known.get(key) ?? compute();
  cache.set(group, known.set(key, value));
  return value;
}

/** A host is in many pairs, which all ask for the same values. */
function memoized(values: Values<unknown>, { parts }: Side<unknown>): Values<unknown> {
  const known = new Map<string, unknown>();
  return {
    ...values,
    after(isSelected) {
      const key = parts.map(isSelected).join();
      if (!known.has(key)) known.set(key, values.after(isSelected));
      return known.get(key);
    },
  };
}

async function withValues(end: End): Promise<ReadEnd | undefined> {
  const values = await end.read();
  return values && { ...end, ...values };
}

function valueAfter(end: ReadEnd, parts: readonly Part[]): unknown {
  return end.after((part) => parts.includes(part));
}

async function isChanging(end: End): Promise<boolean> {
  const read = end.possible.length > 0 ? await withValues(end) : undefined;
  const value = read && valueAfter(read, end.possible);
  return value !== undefined && !isDeepStrictEqual(value, read?.deployed);
}

function causeOf(setting: SharedSetting, pair: Pair, a: ReadEnd, b: ReadEnd): Conflict['cause'] | undefined {
  const agreeAfter = (partsOfA: readonly Part[], partsOfB: readonly Part[]) => {
    const [first, second] = [valueAfter(a, partsOfA), valueAfter(b, partsOfB)];
    return first === undefined || second === undefined || setting.agree(first, second, pair);
  };
  // A run is not blamed for an existing disagreement: it may be one step of the repair.
  if (!agreeAfter([], [])) return undefined;
  const isSafe = [a.selected, a.possible].every(
    (parts) => agreeAfter(parts, b.selected) && agreeAfter(parts, b.possible),
  );
  if (isSafe) return undefined;
  if (agreeAfter(setting.sides[0].parts, setting.sides[1].parts)) return 'partial';
  return setting.isValidatedElsewhere ? undefined : 'inventory';
}

/** A peer that does not answer will come back with the old value of a setting that both hosts have. */
function unreachableCause(
  { sides }: SharedSetting,
  answered: ReadEnd | undefined,
): 'unreachable' | undefined {
  return sides[0] === sides[1] && answered?.deployed !== undefined ? 'unreachable' : undefined;
}

function missingOf(end: ReadEnd): Conflict['missing'] {
  const all = [...end.selected, ...end.omitted];
  const differ = (some: readonly Part[], others: readonly Part[]) =>
    !isDeepStrictEqual(valueAfter(end, some), valueAfter(end, others));
  return end.omitted
    .filter((part) => part !== LEFTOVERS)
    .filter(
      (part) =>
        differ(end.selected, [...end.selected, part]) ||
        differ(
          all,
          all.filter((each) => each !== part),
        ),
    )
    .map((part) => ({ host: end.host, part }));
}
