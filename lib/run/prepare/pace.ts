import type { InventoryHost } from '../../inventory/inventory.ts';
import { HOST_PRIORITY, type PrioritizedPlay } from '../../model/flow/host-priority.ts';
import type { HostOrder, Play } from '../../model/play.ts';
import { inputError, type PlayError } from '../../util/errors.ts';

/** How a play goes through its hosts. */
export interface Pace {
  /** The hosts, split by `serial`. */
  readonly batches: readonly (readonly InventoryHost[])[];
  /** How many hosts may fail before the run ends. Undefined without `maxFailed`. */
  readonly maxFailed: number | undefined;
}

/** Sorts the hosts of a play, which are in the order of the inventory. */
export function inOrder<Host extends { readonly name: string }>(
  hosts: readonly Host[],
  { order = 'inventory' }: Play,
  random = Math.random,
): readonly Host[] {
  const sorted = () => hosts.toSorted((one, other) => (one.name < other.name ? -1 : 1));
  const orders: Readonly<Record<HostOrder, () => readonly Host[]>> = {
    inventory: () => hosts,
    reverse_inventory: () => hosts.toReversed(),
    sorted,
    reverse_sorted: () => sorted().toReversed(),
    shuffle: () => {
      const ranks = new Map(hosts.map((host) => [host, random()]));
      return hosts.toSorted((one, other) => (ranks.get(one) ?? 0) - (ranks.get(other) ?? 0));
    },
  };
  return orders[order]();
}

/** Checks the numbers of a play and applies them to its hosts. @throws PlayError `input` */
export function paceOf(hosts: readonly InventoryHost[], play: Play): Pace {
  return { batches: batches(hosts, play), maxFailed: mostFailed(hosts.length, play) };
}

/** Reorders the batches at the start of a play that has priorities. */
export function prioritized<P extends Pace & { readonly play: PrioritizedPlay }>(planned: P): P {
  const priority = planned.play[HOST_PRIORITY];
  if (!priority) return planned;
  const hosts = planned.batches.flat().sort((a, b) => priority(b.name) - priority(a.name));
  return { ...planned, batches: batches(hosts, planned.play) };
}

function mostFailed(all: number, { maxFailed, name: play }: Play): number | undefined {
  if (maxFailed === undefined) return undefined;
  const count = countOf(maxFailed, all);
  if (Number.isInteger(count) && count >= 0) return count;
  throw invalid('maxFailed', 'a number of hosts or a percentage', maxFailed, play);
}

/** Splits hosts into batches of the sizes in `serial`. The last size is repeated. */
function batches(hosts: readonly InventoryHost[], { serial, name }: Play): Pace['batches'] {
  if (serial === undefined || hosts.length === 0) return hosts.length === 0 ? [] : [hosts];
  const sizes = [serial].flat().map((size) => batchSize(size, hosts.length, name));
  const result: (readonly InventoryHost[])[] = [];
  for (let start = 0, turn = 0; start < hosts.length; turn += 1) {
    const size = sizes[Math.min(turn, sizes.length - 1)] ?? hosts.length;
    result.push(hosts.slice(start, start + size));
    start += size;
  }
  return result;
}

function batchSize(size: unknown, all: number, play: string): number {
  const count = countOf(size, all);
  const least = typeof size === 'string' && size.endsWith('%') ? Math.max(1, count) : count;
  if (Number.isInteger(least) && least > 0) return least;
  throw invalid('serial', 'a positive number or a percentage', size, play);
}

/** A number, or a percentage of all, rounded down. NaN for anything else. */
function countOf(value: unknown, all: number): number {
  const percent = typeof value === 'string' ? /^(\d+)%$/.exec(value)?.[1] : undefined;
  return percent === undefined ? Number(value) : Math.floor((all * Number(percent)) / 100);
}

function invalid(option: string, wanted: string, given: unknown, play: string): PlayError {
  return inputError(`${option} must be ${wanted}, not ${JSON.stringify(given)}`, {
    where: { file: `play "${play}"` },
  });
}
