import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { longChanges } from '../../lib/report/long-changes.ts';
import { plainReporter } from '../../lib/report/plain.ts';
import { Tracker } from '../../lib/report/track.ts';
import { FakeTerminal } from '../support/fake-terminal.ts';

describe('long changes @ci', () => {
  it('appear in plain output as soon as they have taken 30 s, and then every 30 s', async () => {
    const stdout = new FakeTerminal();
    let now = 0;
    const reporter = plainReporter({
      stdout,
      stderr: stdout,
      verbosity: 0,
      diff: false,
      colour: false,
      clock: () => now,
    });
    reporter.onEvent({ type: 'applying', play: 'p', role: 'build', task: 'compile', host: 'h1', id: '1' });
    for (const seconds of [31, 45, 61]) {
      now = seconds * 1000;
      await sleep(1100);
    }
    await reporter.end();
    assert.deepEqual(stdout.text.match(/compile \(.*\)/g), ['compile (31 s)', 'compile (1 min 01 s)']);
  }).timeout(20_000);

  it('are listed while they run, the oldest first', () => {
    const tracker = new Tracker();
    const names = Array.from({ length: 7 }, (_, index) => `h${index}`);
    tracker.take({ type: 'play', play: 'p', hosts: names }, 0);
    const ref = { play: 'p', role: 'build', task: 'compile' };
    for (const [index, host] of names.entries())
      tracker.take({ type: 'applying', ...ref, host, id: host }, 1000 * (7 - index));
    assert.deepEqual(longChanges(tracker.plays, 30_999), []);
    assert.deepEqual(longChanges(tracker.plays, 32_000), [
      'still running: h6 | build | compile (31 s)',
      'still running: h5 | build | compile (30 s)',
    ]);
    assert.equal(longChanges(tracker.plays, 90_000).at(-1), 'still running: 2 more');
    tracker.take({ type: 'applied', ...ref, host: 'h6', id: 'h6' }, 32_000);
    assert.deepEqual(longChanges(tracker.plays, 32_000), ['still running: h5 | build | compile (30 s)']);
  });
});
