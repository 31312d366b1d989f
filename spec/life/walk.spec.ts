import assert from 'node:assert/strict';
import { BROKERS } from '../e2e/support/cluster.ts';
import { lab, on } from '../e2e/support/lab.ts';
import {
  assertBecomes,
  type Configuration,
  clusterConfiguration,
  settledConfiguration,
} from '../e2e/support/walk/configuration.ts';
import { type Variables, walkOf } from '../e2e/support/walk/inventories.ts';
import { siteWith, useCertificates, walk } from '../e2e/support/walk/walk.ts';

const CHANGES = Number(process.env['TS_PLAY_WALK'] ?? 100);
const IMAGE = process.env['TS_PLAY_WALK_IMAGE'] ?? 'bookworm';
const SEED = Number(process.env['SEED'] ?? 1);
/** Seconds that a client may wait for a confirm. */
const MOST_WAIT = 6;

async function build(variables: Variables): Promise<void> {
  await lab('down');
  await lab('up', '--hosts', '3', '--image', IMAGE);
  await Promise.all(BROKERS.map((host) => on(host, 'timeout 120 systemctl is-system-running --wait')));
  await siteWith(variables);
}

describe(`a random walk of ${CHANGES} changes on ${IMAGE}, with the seed ${SEED}`, function () {
  this.timeout(`${25 + 5 * CHANGES}m`);

  const stops = walkOf(SEED, CHANGES, useCertificates());
  let fresh: Configuration;
  let longest: number | undefined;

  before(async () => {
    assert.ok(stops.length > 0 && Number.isInteger(SEED), 'TS_PLAY_WALK and SEED take whole numbers');
    await build(stops.at(-1)?.variables ?? {});
    fresh = await settledConfiguration(BROKERS);
    await build({});
  });
  after(() => lab('down'));

  it('loses no message, and ends like a fresh build of its last inventory', async () => {
    longest = await walk(stops);
    await assertBecomes(() => clusterConfiguration(BROKERS), fresh);
  });

  it(`lets no client wait more than ${MOST_WAIT} s`, () => {
    assert.ok(longest !== undefined, 'the walk has not ended');
    assert.ok(longest <= MOST_WAIT, `${longest} s`);
  });
});
