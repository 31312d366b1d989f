import { inputError } from '../../../../lib/index.ts';
import type { Evidence } from './evidence.ts';

type Disk = readonly [host: string, evidence: Evidence];

/** Why a cluster can't start with the available nodes. */
export interface Blocked {
  /** Missing nodes that the others wait for, or that are needed for a majority. */
  readonly lost: readonly string[];
  /** The host from which the cluster can be recovered without them: the available node that stopped last. */
  readonly host: string;
  readonly node: string;
  readonly store: Evidence['store'];
  /** With Mnesia: the available disc nodes, each with the nodes that still ran when it stopped. */
  readonly waits?: ReadonlyMap<string, readonly string[]>;
  /** Set if the disks do not tell which of these hosts has the newest data. */
  readonly candidates?: readonly string[];
}

/**
 * Decides from the disks whether the available nodes can start. Mnesia loads its tables on a disc node that stopped after all
 * other disc nodes, or else when all disc nodes are back. With Khepri a majority must be available.
 * @param disks by host, in the play's order
 * @param newest see {@link lastStopped}
 */
export function blockedBy(disks: ReadonlyMap<string, Evidence>, newest?: string): Blocked | undefined {
  const present = [...disks.values()].map(({ node }) => node);
  const clustered = [...disks].filter(([, { members }]) => members.length > 0);
  const members = membersOf(disks);
  const missing = members.filter((node) => !present.includes(node));
  if (missing.length === 0 || clustered.length === 0) return undefined;
  const latest = latestOnKhepri(clustered);
  if (latest !== undefined) {
    const [host, { node }] = latest;
    if ((members.length - missing.length) * 2 > members.length) return undefined;
    return { lost: missing, host, node, store: 'khepri' };
  }
  if (clustered.some(([, { running, forced }]) => running || forced)) return undefined;
  const discNodes = members.filter((node) => clustered.some(([, each]) => !isRam({ ...each, node })));
  const absent = missing.filter((node) => discNodes.includes(node));
  const waits = new Map(
    clustered
      .filter(([, each]) => !isRam(each))
      .map(([, { node, lastSeen }]) => [node, lastSeen.filter((n) => n !== node && discNodes.includes(n))]),
  );
  if (absent.length === 0 || waits.values().some(({ length }) => length === 0)) return undefined;
  const last = lastStopped(clustered, newest);
  const [[host, { node }]] = last;
  // Iterating over a set also visits the elements that are added meanwhile.
  const awaited = new Set(last.map(([, each]) => each.node));
  for (const each of awaited) for (const next of waits.get(each) ?? []) awaited.add(next);
  const lost = absent.filter((each) => awaited.has(each));
  const unclear = last.length > 1 && { candidates: last.map(([each]) => each) };
  return { lost: lost.length > 0 ? lost : absent, host, node, store: 'mnesia', waits, ...unclear };
}

/**
 * Decides whether the running nodes of a cluster on Khepri are a minority, which can't change any metadata. A host that the
 * controller can't reach may still run: what the running nodes are connected to counts.
 */
export function minorityOf(disks: ReadonlyMap<string, Evidence>): Blocked | undefined {
  const running = [...disks].filter(([, disk]) => disk.running && disk.store === 'khepri');
  const views = running.map(([host, { node, members, connected = members }]) => ({
    minority: {
      lost: members.filter((each) => !connected.includes(each)),
      host,
      node,
      store: 'khepri' as const,
    },
    size: members.length,
  }));
  return views.every(({ minority, size }) => minority.lost.length * 2 >= size)
    ? views[0]?.minority
    : undefined;
}

/** All members of the cluster: with Mnesia those that any of the disks lists, with Khepri those of the latest list. */
export function membersOf(disks: ReadonlyMap<string, Evidence>): readonly string[] {
  const latest = latestOnKhepri([...disks]);
  return latest?.[1].members ?? [...new Set([...disks.values()].flatMap(({ members }) => members))];
}

/** Whether the others have forgotten a node that still considers itself a member. It can't start until it joins again. */
export function isForgotten({ node, running, members }: Evidence, cluster: readonly string[]): boolean {
  return (
    !running && members.some((name) => name !== node && cluster.includes(name)) && !cluster.includes(node)
  );
}

/** The disk with the latest list of members, if the cluster is on Khepri. A running node has the latest one. */
function latestOnKhepri(
  disks: readonly (readonly [string, Evidence])[],
): readonly [string, Evidence] | undefined {
  const age = ({ running, changed: [term, index] = [0, 0] }: Evidence) =>
    running ? ([Number.POSITIVE_INFINITY, 0] as const) : ([term, index] as const);
  let latest: readonly [string, Evidence] | undefined;
  for (const each of disks) {
    if (each[1].store !== 'khepri' || each[1].members.length === 0) continue;
    const [term, index] = age(each[1]);
    const [bestTerm, bestIndex] = latest === undefined ? [-1, 0] : age(latest[1]);
    if (term > bestTerm || (term === bestTerm && index > bestIndex)) latest = each;
  }
  return latest;
}

/** Whether it is a ram node, which gets the cluster's metadata from others. It can start only after a disc node. */
export function isRam({ node, members, disc }: Evidence): boolean {
  return members.length > 1 && disc.length > 0 && !disc.includes(node);
}

/** False if a later boot has overwritten the node's list of the nodes that ran when it stopped. */
export function isIntact({ node, lastSeen }: Pick<Evidence, 'node' | 'lastSeen'>): boolean {
  return lastSeen.length === 0 || lastSeen.includes(node);
}

/**
 * The disc nodes that may have stopped last, the likeliest first. A node's list proves that it outlived the nodes that it lacks.
 * But a booting node replaces its list with the list of a waiting node, which lacks the node itself and proves nothing.
 * @param newest the host that the operator has named
 * @throws PlayError `input` if that host is not among these nodes
 */
export function lastStopped(disks: readonly Disk[], newest?: string): readonly [Disk, ...Disk[]] {
  const disc = disks.filter(([, each]) => !isRam(each));
  const all = (disc.length > 0 ? disc : disks).toSorted(
    ([, a], [, b]) => a.lastSeen.length - b.lastSeen.length,
  );
  const open = all.filter(([, { node }]) =>
    all.every((other) => other[1].node === node || !isIntact(other[1]) || other[1].lastSeen.includes(node)),
  );
  const [first, ...others] = open.length > 0 ? open : all;
  if (first === undefined) throw new RangeError('no disks');
  if (newest === undefined)
    return [first, ...others].every(([, disk]) => isIntact(disk)) ? [first] : [first, ...others];
  const named = [first, ...others].find(([host, { node }]) => [host, node].includes(newest));
  if (named) return [named];
  throw inputError(
    `newest names "${newest}", which is not an available disc node that may have stopped last`,
    { next: `choose from ${[first, ...others].map(([host]) => host).join(', ')}` },
  );
}
