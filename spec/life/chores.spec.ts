import assert from 'node:assert/strict';
import { describeBackups, describeReboots } from '../e2e/support/chores.ts';
import { freshLab } from '../e2e/support/cluster.ts';
import { lab, site, troubles } from '../e2e/support/lab.ts';
import { describeLeftovers } from '../e2e/support/leftovers.ts';

describe('the chores of a cluster on real hosts', function () {
  this.timeout('15m');

  before(async () => {
    await freshLab();
    const built = await site();
    assert.equal(built.code, 0, troubles(built));
  });
  after(() => lab('down'));

  describeLeftovers();
  describeBackups();
  describeReboots();
});
