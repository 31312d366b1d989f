import assert from 'node:assert/strict';
import { freshLab } from '../e2e/support/cluster.ts';
import { lab, site, troubles } from '../e2e/support/lab.ts';
import { describeMonitoring } from './fronts/monitoring.ts';
import { describeProtocols } from './fronts/protocols.ts';

describe('the ports of a cluster besides AMQP', function () {
  this.timeout('25m');

  before(async () => {
    await freshLab();
    const played = await site();
    assert.equal(played.code, 0, troubles(played));
  });
  after(() => lab('down'));

  describeProtocols();
  describeMonitoring();
});
