import assert from 'node:assert/strict';
import { until, waitAtMost } from './polling.ts';

const never = () => false;

describe('polling in specs @ci', () => {
  it('returns the first accepted answer', async () => {
    for (const wait of [until, waitAtMost]) {
      const answers = ['starting', 'up', 'down'];
      const ask = () => answers.shift();
      assert.equal(await wait(ask, (state) => state === 'up', 60), 'up');
    }
  });

  it('fails at the timeout, with the last answer', async () => {
    const ask = async () => ({ mq1: 'DOWN' });
    await assert.rejects(until(ask, never, 0), /timed out after 0 s; last answer: \{ mq1: 'DOWN' \}/);
  });

  it("adds the caller's diagnostics", async () => {
    const explain = async (state: string) => `${state}\nlog of the broker`;
    await assert.rejects(
      until(() => 'down', never, 0, explain),
      /last answer: down\nlog of the broker/,
    );
  });

  it('does not hide an error of the query', async () => {
    const ask = () => Promise.reject(new Error('no such host'));
    for (const wait of [until, waitAtMost]) await assert.rejects(wait(ask, never, 60), /no such host/);
  });

  it('returns the last answer if the caller allows a timeout', async () => {
    assert.equal(await waitAtMost(() => 'down', never, 0), 'down');
  });
});
