// Only the full tier runs all random cases. The other tiers run the first fifth of them.
const DIVISOR = (process.env['TS_PLAY_TEST_TIER'] ?? 'full') === 'full' ? 1 : 5;

/** The number of random cases: the value of the variable, or else all cases or their sample. */
export function caseCount(variable: string, all: number): number {
  return Number(process.env[variable] ?? Math.ceil(all / DIVISOR));
}
