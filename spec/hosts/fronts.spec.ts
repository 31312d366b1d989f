import { describeMonitoring } from './fronts/monitoring.ts';
import { describeProtocols } from './fronts/protocols.ts';
import { clusterLab, remove } from './support/init-cluster.ts';

describe('the ports of a cluster besides AMQP @full', function () {
  this.timeout('25m');

  before(() => clusterLab());
  after(remove);

  describeProtocols();
  describeMonitoring();
});
