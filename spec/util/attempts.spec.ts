import assert from 'node:assert/strict';
import { attempts } from '../../lib/util/attempts.ts';

describe('attempts', () => {
  async function logOf(schedule: Partial<Parameters<typeof attempts>[0]>): Promise<string> {
    const log: string[] = [];
    const pause = (count: number) => {
      log.push(`pause ${count}`);
      return 0;
    };
    for await (const attempt of attempts({ pause, ...schedule })) log.push(`try ${attempt}`);
    return log.join(', ');
  }

  it('pauses only between attempts', async () =>
    assert.equal(await logOf({ limit: 2 }), 'try 1, pause 1, try 2'));

  it('makes one attempt even without time', async () => assert.equal(await logOf({ within: 0 }), 'try 1'));

  it('can pause first', async () =>
    assert.equal(await logOf({ limit: 1, pausesFirst: true }), 'pause 0, try 1'));

  it('ends a pause with the reason of an abort', () =>
    assert.rejects(logOf({ pause: 3600, signals: [AbortSignal.abort(new Error('stop'))] }), /stop/));
});
