// Only the full tier runs all random cases. The other tiers run the first fifth of them.
export const IS_SAMPLE = (process.env['TS_PLAY_TEST_TIER'] ?? 'full') !== 'full';
const SAMPLE_RATIO = 5;

/** The number of random cases: the value of the variable, or else all cases or their sample. */
export function caseCount(variable: string, all: number): number {
  return Number(process.env[variable] ?? (IS_SAMPLE ? Math.ceil(all / SAMPLE_RATIO) : all));
}

export const isSampled = (_title: string) => !IS_SAMPLE;

export function itInRest(title: string, test: (this: Mocha.Context) => unknown): void {
  it(title, test);
}
