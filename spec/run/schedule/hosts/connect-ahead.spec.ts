import assert from 'node:assert/strict';
import { mock } from 'node:test';
import type { InventoryHost } from '../../../../lib/inventory/inventory.ts';
import { parseInventory } from '../../../../lib/inventory/load.ts';
import { connectingAhead } from '../../../../lib/run/schedule/hosts/connect-ahead.ts';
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

describe('the number of pending connections', () => {
  beforeEach(() => mock.timers.enable({ apis: ['setInterval'] }));
  afterEach(() => mock.timers.reset());
  const hosts = [...parseInventory('web: {hosts: {"h[001:700]": }}', 'hosts.yml').hosts.values()];

  /** After each interval of two seconds, and once more after the end. `answers` are the intervals in which a host has answered. */
  async function growth(forks: number, answers: readonly number[] = []) {
    const contacted = new Set(hosts.slice(0, forks));
    const attempts = { pending: forks, succeeded: 3 };
    const pool = {
      attempts,
      isContacted: (host: InventoryHost) => contacted.has(host),
      connectEarly(host: InventoryHost) {
        attempts.pending = contacted.add(host).size;
      },
    };
    const work = new Latch();
    const ended = connectingAhead(hosts, pool, forks, work.opened);
    const counts = [0, 1, 2].map((interval) => {
      if (answers.includes(interval)) attempts.succeeded += 1;
      mock.timers.tick(2000);
      return attempts.pending;
    });
    work.open();
    await ended;
    mock.timers.tick(2000);
    return [...counts, attempts.pending];
  }

  it('grows fivefold while no host answers, up to 500', async () => {
    assert.deepEqual(await growth(2), [10, 50, 250, 250]);
    assert.deepEqual(await growth(20), [100, 500, 500, 500]);
    assert.deepEqual(await growth(600), [600, 600, 600, 600]);
  });

  it('stays after an answer, and with one fork', async () => {
    assert.deepEqual(await growth(2, [0, 2]), [2, 10, 10, 10]);
    assert.deepEqual(await growth(1), [1, 1, 1, 1]);
  });
});
