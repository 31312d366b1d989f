/**
 * Runs every contestant once per round. Each round begins with another one, so that other load on the machine affects
 * all of them equally.
 * @param {Record<string, () => Promise<number>>} contestants each returns its milliseconds
 * @returns {Promise<Record<string, number[]>>} milliseconds by name, one for each round
 */
export async function alternate(contestants, rounds) {
  const entries = Object.entries(contestants);
  const times = Object.fromEntries(entries.map(([name]) => [name, []]));
  for (let round = 0; round < rounds; round += 1) {
    for (let turn = 0; turn < entries.length; turn += 1) {
      // A run leaves work behind, such as closing sessions, so no contestant may always have the same predecessor.
      const offset = round % 2 === 0 ? turn : entries.length - turn;
      const [name, run] = entries[(round + offset) % entries.length];
      times[name][round] = await run();
    }
  }
  return times;
}

export function median(values) {
  const sorted = [...values].sort((a, b) => a - b);
  const middle = Math.floor(sorted.length / 2);
  return sorted.length % 2 === 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
}

/** The ratio of the two medians, so that a reader can check it against the times in the table. */
export function ratio(over, under) {
  return median(over) / median(under);
}
