import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync, lutimesSync, mkdirSync, readdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { sweepLogs } from '../../lib/host/lease/apply-log.ts';
import { inEveryShell } from '../support/sandbox.ts';

inEveryShell('the sweep of old logs @ci', (box) => {
  const log = (digit: string) => box().path(`dev/shm/ts-play-log-${digit.repeat(18)}`);
  const age = (path: string) => lutimesSync(path, 0, 0);
  beforeEach(() => {
    box().rebase('/dev/shm');
    mkdirSync(log('0'), { recursive: true });
  });

  it('removes nothing that only has a similar name', async () => {
    mkdirSync(box().path('canary'));
    const similar = ['old canary', '00000000000 canary', 'old *'].map((end) =>
      box().path(`dev/shm/ts-play-log-${end}`),
    );
    for (const path of similar) mkdirSync(path);
    symlinkSync(box().path('canary'), log('1'));
    for (const path of [...similar, log('1')]) age(path);
    await box().run(sweepLogs());
    assert.ok(existsSync(box().path('canary')));
    assert.equal(readdirSync(box().path('dev/shm')).length, 5);
  });

  it('removes an old log unless its shell runs, and does not wait for a FIFO', async () => {
    for (const digit of '123') mkdirSync(log(digit));
    writeFileSync(`${log('1')}/shell`, `${process.pid} 1\n`);
    execFileSync('mkfifo', [`${log('2')}/shell`]);
    for (const digit of '123') age(log(digit));
    await box().run(sweepLogs());
    assert.deepEqual([...'0123'].map(log).map(existsSync), [true, true, false, false]);
  });
});
