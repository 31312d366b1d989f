import { appendFileSync } from 'node:fs';

/** Prints a measurement. A complete pass of `full` stores it in spec/last-runs.json, for docs/measurements.md. */
export function reportFigure(text: string): void {
  console.log(`      ${text}`);
  const path = process.env.TS_PLAY_TEST_FIGURES;
  if (path) appendFileSync(path, `${text}\n`);
}
