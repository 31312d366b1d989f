// `npm test` and CI run a seeded sample of the specs that repeat others. Every other command runs them all.
import { createHash } from 'node:crypto';
import { leftOut } from './left-out.ts';

export const IS_SAMPLE = process.env['TS_PLAY_TEST_SAMPLE'] === 'true';
/** A sample has one in this many repetitions. */
const SAMPLE_RATIO = 5;

/** The number of random cases: the value of the variable, or else all cases or their sample. */
export function caseCount(variable: string, all: number): number {
  return Number(process.env[variable] ?? (IS_SAMPLE ? Math.ceil(all / SAMPLE_RATIO) : all));
}

/** Whether this run includes a repetition. `SEED` selects another sample. */
export function isSampled(title: string): boolean {
  const hash = createHash('sha256').update(`${process.env['SEED'] ?? 1} ${title}`);
  return !IS_SAMPLE || hash.digest().readUInt32BE() % SAMPLE_RATIO === 0;
}

/** A slow test that varies a cheaper test. The sample leaves it out, and `npm test -- rest` runs it. */
export function itInRest(title: string, test: (this: Mocha.Context) => unknown): void {
  if (IS_SAMPLE) leftOut(title, '`npm test -- rest` runs it');
  else it(title, test);
}
