import { lab } from '../e2e/support/lab.ts';
import { clusterLab } from '../e2e/support/snapshot.ts';
import { describeMonitoring } from './fronts/monitoring.ts';
import { describeProtocols } from './fronts/protocols.ts';

describe('the ports of a cluster besides AMQP', function () {
  this.timeout('25m');

  before(clusterLab);
  after(() => lab('down'));

  describeProtocols();
  describeMonitoring();
});
