import assert from 'node:assert/strict';
import { mock } from 'node:test';
import { parseInventory } from '../../../../lib/inventory/load.ts';
import { PlayError } from '../../../../lib/util/errors.ts';
import { Latch, othersFirst } from '../../../support/latch.ts';
import { Site } from '../../site.ts';
import { things } from '../../things.ts';

describe('connecting to more hosts than --forks', () => {
  const inventory = parseInventory('web: {hosts: {"h[01:10]": }}', 'hosts.yml');

  /** @returns the most hosts that were being connected at the same time */
  async function most(site: Site, answer: (host: string) => Promise<void>): Promise<number> {
    let [now, top] = [0, 0];
    await site.run([{ tasks: things(1) }], {
      inventory,
      forks: 2,
      async connect({ name }) {
        now += 1;
        top = Math.max(top, now);
        await answer(name).finally(() => {
          now -= 1;
        });
        return site.host(name);
      },
    });
    return top;
  }

  it('does not wait for silent hosts one after the other', async () => {
    const site = new Site();
    const last = new Latch();
    const top = await most(site, async (host) => {
      if (host === 'h10') last.open();
      await last.opened;
      if (host !== 'h10') throw new PlayError({ kind: 'unreachable', what: 'timed out' });
    });
    assert.equal(top, 10);
    assert.equal(site.of('unreachable').length, 9);
    assert.deepEqual(
      site.of('connected').map(({ host }) => host),
      ['h10'],
    );
    assert.equal(site.host('h10').applied.length, 1);
  });

  it('keeps the limit while hosts answer, also slowly', async () => {
    mock.timers.enable({ apis: ['setInterval'] });
    try {
      assert.equal(await most(new Site(), () => othersFirst().then(() => mock.timers.tick(600))), 2);
    } finally {
      mock.timers.reset();
    }
  });
});
