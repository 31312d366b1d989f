import { describeMonitoring } from './fronts/monitoring.ts';
import { describeProtocols } from './fronts/protocols.ts';
import { lab } from './support/lab.ts';
import { oldDefaultsLab } from './support/old-defaults.ts';

describe('the ports of a cluster besides AMQP @full', function () {
  this.timeout('25m');

  before(oldDefaultsLab);
  after(() => lab('down'));

  describeProtocols();
  describeMonitoring();
});
