import { describeRebootsOfProxies } from './support/chores.ts';
import { lab } from './support/lab.ts';
import { describeLeftovers } from './support/leftovers.ts';
import { oldDefaultsLab } from './support/old-defaults.ts';

describe('the chores of a cluster on real hosts @full', function () {
  this.timeout('15m');

  before(oldDefaultsLab);
  after(() => lab('down'));

  describeLeftovers();
  describeRebootsOfProxies();
});
