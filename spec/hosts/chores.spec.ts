import { describeRebootsOfProxies } from './support/chores.ts';
import { clusterLab, remove } from './support/init-cluster.ts';
import { describeLeftovers } from './support/leftovers.ts';

describe('the chores of a cluster on real hosts @full', function () {
  this.timeout('15m');

  before(() => clusterLab());
  after(remove);

  describeLeftovers();
  describeRebootsOfProxies();
});
