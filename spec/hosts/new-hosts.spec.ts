import assert from 'node:assert/strict';
import { freshLab } from './support/cluster.ts';
import { lab, site, troubles } from './support/lab.ts';
import { describeNewHosts, MORE } from './support/new-hosts.ts';

describe('a cluster that loses and gains hosts @full', function () {
  this.timeout('25m');

  before(async () => {
    await freshLab();
    const built = await site(['-e', JSON.stringify(MORE)]);
    assert.equal(built.code, 0, troubles(built));
  });
  after(() => lab('down'));

  describeNewHosts();
});
