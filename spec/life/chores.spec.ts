import { describeRebootsOfProxies } from '../e2e/support/chores.ts';
import { lab } from '../e2e/support/lab.ts';
import { describeLeftovers } from '../e2e/support/leftovers.ts';
import { clusterLab } from '../e2e/support/snapshot.ts';

describe('the chores of a cluster on real hosts', function () {
  this.timeout('15m');

  before(clusterLab);
  after(() => lab('down'));

  describeLeftovers();
  describeRebootsOfProxies();
});
