// Only the full tier runs all random cases. The other tiers run a fifth of them.
const DIVISOR = (process.env['TS_PLAY_TEST_TIER'] ?? 'full') === 'full' ? 1 : 5;

/** All cases, or a sample from their whole range. */
export function sampleOf<T>(cases: readonly T[]): readonly T[] {
  return cases.filter((_, index) => index % DIVISOR === 0);
}

/** The number of random cases: the value of the variable, or else all cases or their sample. */
export function caseCount(variable: string, all: number): number {
  return Number(process.env[variable] ?? Math.ceil(all / DIVISOR));
}
