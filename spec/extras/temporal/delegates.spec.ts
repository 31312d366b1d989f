import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { connectLocal } from '../../../lib/connection/local.ts';
import { Delegates, releaseEarlier, synchronize } from '../../../lib/extras/temporal/worker/delegates.ts';
import { HostSession } from '../../../lib/host/session.ts';
import { Redactor } from '../../../lib/util/secrets/redact.ts';

describe('the mutex of a host to which slices delegate tasks @ci', () => {
  const run = randomUUID();
  let session: HostSession;
  before(() => {
    session = new HostSession('lb', connectLocal(), new Redactor(), {});
  });
  after(() => session.close());
  const inTurn = (part: number, work: () => Promise<unknown>) =>
    new Delegates({ run, part, attempt: 1 }, () => {}).inTurn('lb', session, work);

  it('lets only one part work at a time', async () => {
    let count = 0;
    const increment = async () => {
      const before = count;
      await synchronize(session);
      count = before + 1;
    };
    await Promise.all([1, 2, 3].map((part) => inTurn(part, increment)));
    assert.equal(count, 3);
  });

  it('is held until the last task of a part ends, and reports each time it is taken', async () => {
    const taken: string[] = [];
    const delegates = new Delegates({ run, part: 1, attempt: 1 }, (host) => taken.push(host));
    const shortTask = () => delegates.inTurn('lb', session, async () => {});
    await delegates.inTurn('lb', session, () => shortTask().then(shortTask));
    assert.deepEqual(taken, ['lb']);
    await shortTask();
    assert.deepEqual(taken, ['lb', 'lb']);
  });

  it('is released by the next attempt of a frozen part', () =>
    inTurn(1, async () => {
      await session.ask([{ script: releaseEarlier({ run, part: 1, attempt: 2 }, 'lb') }]);
      assert.equal(await inTurn(2, async () => 'taken'), 'taken');
    }));
});
