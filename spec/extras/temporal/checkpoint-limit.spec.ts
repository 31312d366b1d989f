import assert from 'node:assert/strict';
import { Attempt } from '../../../lib/extras/temporal/worker/attempt.ts';
import type { Services } from '../../../lib/extras/temporal/worker/process/messages.ts';
import { seededBytes } from '../../support/seeded-bytes.ts';

function isStored(share: number): Promise<boolean> {
  const worker = { save: async (_packed: string) => true } as Services;
  const attempt = new Attempt({ run: 'r', activityId: 'a', queue: 'q', attempt: 1, left: undefined }, worker);
  attempt.share = share;
  attempt.checkpoint.replies = { large: seededBytes(150_000).toString('base64') };
  return attempt.save();
}

describe('a checkpoint of 200 kB @ci', () => {
  it('is stored if few parts run together', async () => assert.equal(await isStored(10), true));
  it("is rejected if as many as run together would exceed Temporal's 8 MB", async () =>
    assert.equal(await isStored(50), false));
});

describe('many hosts of one attempt @ci', () => {
  it('share their calls to the worker, but never reuse an earlier answer', async () => {
    const calls: string[] = [];
    const answer = (name: string) => async () => calls.push(name) <= 2;
    const worker = { save: answer('save'), fence: answer('fence') } as unknown as Services;
    const attempt = new Attempt(
      { run: 'r', activityId: 'a', queue: 'q', attempt: 1, left: undefined },
      worker,
    );
    await Promise.all(Array.from({ length: 10 }, () => attempt.fence().then(() => attempt.save())));
    assert.deepEqual(calls, ['fence', 'save']);
    assert.equal(await attempt.save(), false);
    await assert.rejects(attempt.fence(), { kind: 'aborted' });
  });
});
