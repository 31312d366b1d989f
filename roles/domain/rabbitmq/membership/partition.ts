import { BROKER_SERVICE } from '../node/commands.ts';

/** The partitions that one node reports. */
export interface View {
  readonly node: string;
  /** Nodes that it was cut off from. */
  readonly partitions: readonly string[];
  readonly members?: readonly string[] | null;
  /** The members that run with it. */
  readonly up?: readonly string[] | null;
}

/**
 * The sides of a network partition, the largest first; of equal sides the one with the first name. Two nodes are on the
 * same side if neither was cut off from the other. Empty when there is no partition.
 * @param all the answers of running nodes
 */
export function sidesOf(all: readonly View[]): readonly (readonly string[])[] {
  const reporter = all.find(({ partitions }) => partitions.length > 0);
  if (reporter === undefined) return [];
  const views = all.filter(({ node }) => reporter.members?.includes(node) ?? true);
  const order = [...new Set(views.flatMap(({ node, partitions }) => [node, ...partitions]))];
  // A node that reports a partition from a peer that runs with it again forgets that only with its own restart. It is
  // placed last, so it is the stale side of the two.
  const remembers = (name: string) =>
    views.some(
      ({ node, partitions, up }) => node === name && partitions.some((other) => up?.includes(other)),
    );
  const nodes = order.toSorted((a, b) => Number(remembers(a)) - Number(remembers(b)) || a.localeCompare(b));
  // A node reports a partition only after it has connected again to the other one.
  const isMissed = (other: string, { up }: View) =>
    up?.includes(other) === false && views.some(({ node }) => node === other);
  const cutOff = (one: string, other: string) =>
    views.some((view) => view.node === one && (view.partitions.includes(other) || isMissed(other, view)));
  const sides: string[][] = [];
  for (const node of nodes) {
    const side = sides.find((each) => each.every((other) => !cutOff(node, other) && !cutOff(other, node)));
    if (side) side.push(node);
    else sides.push([node]);
  }
  return sides.sort((a, b) => b.length - a.length);
}

/** The nodes of a cluster that a partition has left split. */
export interface Split {
  /** The side whose data counts. */
  readonly kept: readonly string[];
  /** All others. They have to restart, and then copy the data of the side that is kept. */
  readonly stale: readonly string[];
  /** Another side of the same size, which could be kept instead. */
  readonly rival?: readonly string[];
}

/**
 * Decides which side is stale, for all that report or repair a partition: every side but the largest.
 * @param views the answers of running nodes
 * @param givenUp nodes that an operator wants to restart; decides only between sides of the same size
 */
export function splitOf(views: readonly View[], givenUp: readonly string[] = []): Split | undefined {
  const sides = sidesOf(views);
  const largest = sides.filter(({ length }) => length === sides[0]?.length);
  const kept = largest.find((side) => !side.some((node) => givenUp.includes(node))) ?? largest[0];
  if (kept === undefined || sides.length < 2) return undefined;
  const rival = largest.find((side) => side !== kept);
  return { kept, stale: sides.filter((side) => side !== kept).flat(), ...(rival ? { rival } : {}) };
}

/** One clause that names both sides. */
export function describeSplit({ kept, stale }: Split): string {
  return `a network partition: ${stale.join(', ')} and ${kept.join(', ')} were cut off from each other, and the side of ${stale.join(', ')} is stale`;
}

/** What to type. The option that loses messages comes last. @param hosts by node */
export function wayOut({ kept, stale, rival }: Split, hosts: ReadonlyMap<string, string>): string {
  const named = (nodes: readonly string[]) => nodes.map((node) => hosts.get(node) ?? node).join();
  const others = [...kept, ...stale].filter((node) => !rival?.includes(node));
  const instead = rival
    ? ` (both sides have the same size: --rejoin ${named(others)} keeps the other side)`
    : '';
  return `ts-play start-cluster.ts -i INVENTORY --rejoin ${named(stale)} moves the messages of the stale side to the other side, and restarts it; its other changes are lost${instead}. Only if its messages may be lost too, run as root on ${named(stale)}: systemctl restart ${BROKER_SERVICE}`;
}
