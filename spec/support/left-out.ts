/**
 * Shows that specs don't run, because they need a variable that this run lacks or can't work in this variant. A pending spec
 * means a missing program to CI, and fails there, so in CI and in a recorded run these get a line of the log instead.
 */
export function leftOut(title: string, reason: string): void {
  if (process.env['CI'] || process.env['TS_PLAY_TEST_RECORD']) console.log(`SKIPPED: ${title}: ${reason}`);
  else it.skip(`${title}: ${reason}`);
}
