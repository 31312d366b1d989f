import assert from 'node:assert/strict';
import { mock } from 'node:test';
import { connectLocal } from '../../lib/connection/local.ts';
import { HostSession } from '../../lib/host/session.ts';
import { noticeLines } from '../../lib/report/live/frame.ts';
import { plainReporter } from '../../lib/report/plain.ts';
import { painter } from '../../lib/report/text/paint.ts';
import { Tracker } from '../../lib/report/track.ts';
import { Redactor } from '../../lib/util/secrets/redact.ts';
import { sh } from '../../lib/util/sh.ts';
import { FakeTerminal } from '../support/fake-terminal.ts';

describe('a slow query @ci', () => {
  afterEach(() => mock.timers.reset());

  it('is named in both text outputs from its tenth second until its answer', async () => {
    mock.timers.enable({ apis: ['setTimeout', 'setInterval'] });
    const [stdout, tracker] = [new FakeTerminal(), new Tracker()];
    const plain = plainReporter({ stdout, stderr: stdout, verbosity: 0, diff: false, colour: false });
    const live = () => noticeLines({ tracker, paint: painter(false), now: 0 }, 80).join();
    const session = new HostSession('db1', connectLocal(), new Redactor(), {
      onSlowQuery(event) {
        tracker.take(event, 0);
        plain.onEvent(event);
      },
    });
    const [quick, slow] = [
      { name: 'version', script: sh`echo 1` },
      { name: 'replication lag', script: sh`echo 2` },
    ];
    try {
      await session.ask([quick]);
      const answers = session.ask([slow]);
      mock.timers.tick(9999);
      assert.equal(live(), '');
      mock.timers.tick(1001);
      assert.match(live(), /^waiting for: db1 \| replication lag/);
      await answers;
      assert.equal(live(), '');
    } finally {
      await plain.end();
      mock.timers.reset();
      await session.close();
    }
    assert.match(stdout.text, /^waiting for: db1 \| replication lag \(.*\)\n$/);
  });
});
