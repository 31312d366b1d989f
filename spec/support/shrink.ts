/**
 * The smallest case found that still fails.
 * @param smallerCases yields cases with less in them, the largest reductions first
 * @param fails whether a smaller case fails in the same way
 * @param most how many cases are tried
 */
export async function shrunk<T>(
  failing: T,
  smallerCases: (from: T) => Iterable<T>,
  fails: (smaller: T) => Promise<boolean>,
  most: number,
): Promise<T> {
  let best = failing;
  let tried = 0;
  for (let improved = true; improved && tried < most;) {
    improved = false;
    for (const smaller of smallerCases(best)) {
      tried += 1;
      if (tried > most) break;
      if (!(await fails(smaller))) continue;
      best = smaller;
      improved = true;
      break;
    }
  }
  return best;
}

/** The list without its halves, quarters and so on, down to single items. */
export function without<T>(items: readonly T[]): T[][] {
  const found: T[][] = [];
  for (let size = Math.ceil(items.length / 2); size >= 1; size = size === 1 ? 0 : Math.ceil(size / 2)) {
    for (let start = 0; start < items.length; start += size) {
      found.push([...items.slice(0, start), ...items.slice(start + size)]);
    }
  }
  return found;
}
