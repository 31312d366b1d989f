import assert from 'node:assert/strict';
import { until } from '../support/polling.ts';
import { BROKERS, type ClusterStatus, rabbit } from './support/cluster.ts';
import { clusterLab, remove } from './support/init-cluster.ts';
import { lab, on, troubles } from './support/lab.ts';
import { endedWith, succeeded } from './support/outcomes.ts';
import { run } from './support/rolling.ts';

const [FIRST, SECOND, MISSING] = BROKERS;
const running = async (host: string) =>
  (await rabbit<ClusterStatus>(host, 'cluster_status')).running_nodes.length;

describe('a cluster after a power failure, with one host missing @full', function () {
  this.timeout('15m');
  this.bail(true);

  before(async () => {
    await clusterLab();
    // Frozen brokers do not notice that the others fail.
    await Promise.all(BROKERS.map((host) => on(host, 'systemctl kill -s STOP rabbitmq-server')));
    await Promise.all(BROKERS.map((host) => lab('kill', host)));
    await Promise.all([FIRST, SECOND].map((host) => lab('start', host)));
    const log = 'tail -n 5 /var/log/rabbitmq/rabbit@*[0-9].log';
    await until(
      () => on(FIRST, log),
      (text) => text.includes('Waiting for Mnesia tables'),
      180,
    );
  });
  after(remove);

  it('names that host in status.ts and start-cluster.ts', async () => {
    assert.match((await run('status')).stdout, /the brokers wait for hadoop003: .*--without hadoop003 /);
    assert.match(troubles(await run('start-cluster')), /can't start without rabbit@hadoop003/);
  });

  it('starts without that host, which joins again when it is back', async () => {
    // Once both brokers have begun to boot, their disks may no longer tell which one ran last.
    const forced = endedWith(4, await run('start-cluster', ['--without', MISSING, '--newest', FIRST]));
    assert.match(forced.stdout, /the boot of rabbit@hadoop001 is forced: .*can be lost/);
    assert.equal(await running(FIRST), 2);
    await lab('start', MISSING);
    succeeded(await run('start-cluster'));
    assert.equal(await running(MISSING), 3);
  });
});
