import assert from 'node:assert/strict';
import { setImmediate as turn } from 'node:timers/promises';
import { Limiter } from '../../lib/util/limiter.ts';

describe('Limiter', () => {
  it('starts work in order and up to its limit, also after failures', async () => {
    const limiter = new Limiter(2);
    const log: string[] = [];
    const work = async (name: string) => {
      log.push(name);
      await turn();
      log.push(name.toUpperCase());
      throw new Error(name);
    };
    for (const names of ['abcd', 'efg'])
      await Promise.all(
        [...names].map((name) =>
          assert.rejects(
            limiter.add(() => work(name)),
            { message: name },
          ),
        ),
      );
    assert.equal(log.join(''), 'abAcBdCDefEgFG');
  });
});
