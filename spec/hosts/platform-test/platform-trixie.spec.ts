import assert from 'node:assert/strict';
import { BROKERS, VIP } from '../support/cluster.ts';
import { onLab } from './on-lab.ts';

describe('npm run test:platform on Debian 13 @full', function () {
  this.timeout('20m');
  const testPlatform = onLab('trixie', BROKERS);

  it('passes all tests on three hosts', async () => {
    const row = await testPlatform({ ansible_user: 'ops' }, '--vip', `${VIP}/24`);
    assert.match(row, /^\| Debian GNU\/Linux 13, \w+ \| passed with .* on 3 hosts with RabbitMQ 4\.0/);
    assert.doesNotMatch(row, /not applicable|not run/);
  });
});
