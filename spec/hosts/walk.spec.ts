import assert from 'node:assert/strict';
import { BROKERS } from './support/cluster.ts';
import { reportFigure } from './support/figures.ts';
import { clusterLab, describeHosts, inventoryPath, remove } from './support/init-cluster.ts';
import { useInventory } from './support/lab.ts';
import {
  assertBecomes,
  type Configuration,
  clusterConfiguration,
  settledConfiguration,
} from './support/walk/configuration.ts';
import type { Variables } from './support/walk/inventories.ts';
import { siteWith } from './support/walk/step.ts';
import { BACK_TO_START, walkOf } from './support/walk/stops.ts';
import { useCertificates, walk } from './support/walk/walk.ts';

const CHANGES = Number(process.env['TS_PLAY_WALK'] ?? 40);
const IMAGE = process.env['TS_PLAY_WALK_IMAGE'] ?? 'bookworm';
const SEED = Number(process.env['SEED'] ?? 1);
/** The walk ends with its first inventory, which saves the second build. */
const RETURNS = process.env['TS_PLAY_WALK_RETURN'] === '1';
/** Seconds that a client may wait for a confirm. */
const MOST_WAIT = 6;

async function build(variables: Variables): Promise<void> {
  if (Object.keys(variables).length === 0) return clusterLab(IMAGE);
  useInventory(inventoryPath());
  await describeHosts(IMAGE, BROKERS);
  await siteWith(variables);
}

describe(`a random walk of ${CHANGES} changes on ${IMAGE}, with the seed ${SEED} @full`, function () {
  this.timeout(`${25 + 5 * CHANGES}m`);

  const stops = [...walkOf(SEED, CHANGES, useCertificates()), ...(RETURNS ? [BACK_TO_START] : [])];
  let fresh: Configuration;
  let longest: number | undefined;

  before(async () => {
    assert.ok(CHANGES > 0 && Number.isInteger(SEED), 'TS_PLAY_WALK and SEED take whole numbers');
    await build(stops.at(-1)?.variables ?? {});
    fresh = await settledConfiguration(BROKERS);
    if (!RETURNS) await build({});
  });
  after(remove);

  it('loses no message, and ends like a fresh build of its last inventory', async () => {
    longest = await walk(stops);
    await assertBecomes(() => clusterConfiguration(BROKERS), fresh);
    reportFigure(
      `${CHANGES} changes on ${IMAGE} with the seed ${SEED} lost no message. Clients waited up to ${longest.toFixed(1)} s beyond an announced outage.`,
    );
  });

  it(`lets no client wait more than ${MOST_WAIT} s beyond an announced outage`, () => {
    assert.ok(longest !== undefined, 'the walk has not ended');
    assert.ok(longest <= MOST_WAIT, `${longest} s`);
  });
});
