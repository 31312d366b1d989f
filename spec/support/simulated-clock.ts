import assert from 'node:assert/strict';
import { syncBuiltinESMExports } from 'node:module';
import { mock } from 'node:test';
import timers from 'node:timers/promises';

const START = 1_000_000;

/** Gives each test of the suite a clock that advances only while the code sleeps. Like a real clock, it does not start at zero. */
export function simulateSleep(): void {
  beforeEach(() => {
    let now = START;
    mock.method(performance, 'now', () => now);
    mock.method(timers, 'setTimeout', async (milliseconds: number) => {
      now += milliseconds;
      assert.ok(now < 2 * START, 'the wait does not end');
    });
    syncBuiltinESMExports();
  });
  afterEach(() => {
    mock.reset();
    syncBuiltinESMExports();
  });
}

/** The simulated seconds since the start of the test. */
export const elapsed = (): number => (performance.now() - START) / 1000;
