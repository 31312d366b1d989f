import { describeRebootsOfProxies } from './support/chores.ts';
import { lab } from './support/lab.ts';
import { describeLeftovers } from './support/leftovers.ts';
import { clusterLab } from './support/snapshot.ts';

describe('the chores of a cluster on real hosts @full', function () {
  this.timeout('15m');

  before(clusterLab);
  after(() => lab('down'));

  describeLeftovers();
  describeRebootsOfProxies();
});
