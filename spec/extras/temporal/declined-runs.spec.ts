import assert from 'node:assert/strict';
import { DeclinedRuns } from '../../../lib/extras/temporal/worker/declined-runs.ts';
import type { Heartbeats } from '../../../lib/extras/temporal/worker/heartbeats.ts';

const DECLINED = { is: 'otherCode', failure: { exitCode: 1 } } as const;
const RUNNING = [{ state: 2, lastStartedTime: { seconds: 0 } }];

describe('a run that a worker keeps declining @ci', () => {
  const { now } = Date;
  afterEach(() => {
    Date.now = now;
  });

  /** A title, the state of the workflow at some second, the seconds between offers, and when the run fails. */
  const CASES: readonly (readonly [string, (second: number) => object, number, number?])[] = [
    ['fails after 30 worker timeouts', () => ({}), 5, 600],
    ['counts from its last event', (second) => ({ historyLength: Math.min(second, 100) }), 5, 700],
    ['continues while another part runs', () => ({ raw: { pendingActivities: RUNNING } }), 5],
    ['continues while other workers take its parts', () => ({}), 60],
    ['continues while the server does not answer', () => Promise.reject(new Error('away')), 5],
  ];
  for (const [title, state, pause, expected] of CASES)
    it(title, async () => {
      const runs = new DeclinedRuns();
      let failedAt: number | undefined;
      for (let second = 0; second < 2000 && failedAt === undefined; second += pause) {
        Date.now = () => second * 1000;
        const describeRun = async () => ({ historyLength: 1, raw: {}, ...(await state(second)) });
        const beats = { runWorkflow: 'run', describeRun } as unknown as Heartbeats;
        if ((await runs.limit(DECLINED, beats, 20)).is === 'failed') failedAt = second;
      }
      assert.equal(failedAt, expected);
    });
});
