import assert from 'node:assert/strict';
import { SMALL } from './migration/support/model.ts';
import { playbooksOn } from './migration/support/playbooks.ts';
import {
  assertNothingLost,
  createVhosts,
  queuesOfType,
  summary,
  underWorkload,
} from './migration/support/workload.ts';
import { ADMIN_CURL, BROKERS, type ClusterStatus, rabbit } from './support/cluster.ts';
import { INVENTORY, lab, on, site, troubles } from './support/lab.ts';

const { run } = playbooksOn(INVENTORY);
/** site.ts without policies and proxies, which would take minutes. */
const joined = (...args: readonly string[]) =>
  site(['--role', 'erlang-cookie', '--role', 'rabbit-join', ...args]);
const api = (args: string) =>
  on('hadoop001', `${ADMIN_CURL} -fsS -H content-type:application/json http://192.0.2.11:15672/api/${args}`);

/** By default the first release whose RabbitMQ has no other store. In trixie, RabbitMQ 4.0 has Khepri as an option. */
const IMAGE = process.env.TS_PLAY_KHEPRI_IMAGE ?? 'forky';

describe('a cluster on Khepri, on real hosts @full', function () {
  this.timeout('10m');

  before(async () => {
    await lab('down');
    await lab('up', '--hosts', '3', '--image', IMAGE);
    await Promise.all(BROKERS.map((host) => on(host, 'timeout 120 systemctl is-system-running --wait')));
    const built = await joined();
    assert.equal(built.code, 0, troubles(built));
    if (IMAGE !== 'forky')
      await on('hadoop001', 'rabbitmqctl -q enable_feature_flag --experimental khepri_db');
  });
  after(() => lab('down'));

  it('replaces classic queues in place, and loses no message', async () => {
    const scale = { ...SMALL, vhosts: ['shop'] };
    await createVhosts('hadoop001', scale);
    const ledger = await underWorkload({ ...scale, hostname: '192.0.2.13', port: 5672 }, async () => {
      assert.notEqual(await queuesOfType('hadoop001', 'classic'), '0');
      const migrated = await run('migrate-queues', '--vhost', 'shop');
      assert.equal(migrated.code, 0, troubles(migrated));
    });
    console.log(`      ${summary(ledger)}`);
    assertNothingLost(ledger, scale);
    assert.deepEqual(ledger.reordered, []);
    assert.equal(await queuesOfType('hadoop001', 'classic'), '0');
    await on('hadoop001', 'rabbitmqctl -q delete_vhost shop');
  });

  it('reports a node that comes back after it was forgotten, and joins it again when told to', async () => {
    await api(`queues/%2F/kept -X PUT -d '{"durable":true,"arguments":{"x-queue-type":"quorum"}}'`);
    const message = { properties: {}, routing_key: 'kept', payload: 'x', payload_encoding: 'string' };
    await api(`exchanges/%2F/amq.default/publish -d '${JSON.stringify(message)}'`);
    await on('hadoop003', 'systemctl stop rabbitmq-server');
    const forgotten = await run('forget-node', '-e', 'node=hadoop003');
    assert.equal(forgotten.code, 0, troubles(forgotten));
    await on('hadoop003', 'systemctl start --no-block rabbitmq-server');

    const [status, refused] = await Promise.all([run('status'), joined()]);
    assert.match(troubles(status), /the cluster has forgotten the node of hadoop003/);
    assert.equal(refused.code, 2);
    assert.match(troubles(refused), /forgotten the node of hadoop003, which still has a queue or replica/);
    const again = await joined('-e', '{"rabbit_allow_data_loss": ["hadoop003"]}');
    assert.equal(again.code, 0, troubles(again));
    const { running_nodes } = await rabbit<ClusterStatus>('hadoop003', 'cluster_status');
    assert.equal(running_nodes.length, 3);
    const queues = await rabbit<readonly { name: string }[]>('hadoop003', 'list_queues name messages');
    assert.deepEqual(
      queues.filter(({ name }) => !name.startsWith('ts-play.')),
      [{ name: 'kept', messages: 1 }],
    );
  });

  it('names the missing nodes at once when only a minority runs', async () => {
    await Promise.all(['hadoop001', 'hadoop002'].map((host) => lab('kill', host)));
    const started = await run('start-cluster');
    assert.match(troubles(started), /can't start without rabbit@hadoop001, rabbit@hadoop002/);
    const forgotten = await run('forget-node', '-e', 'node=hadoop001');
    assert.match(troubles(forgotten), /rabbit@hadoop001 can't be forgotten now.*needs a majority/);
  });

  it('names them too when the last node is stopped, and refuses to forget one offline', async () => {
    await on('hadoop003', 'systemctl kill -s KILL rabbitmq-server; systemctl stop rabbitmq-server');
    // Otherwise the state depends on whether systemd noticed the signal before the stop.
    await on('hadoop003', 'systemctl reset-failed');
    const started = await run('start-cluster');
    assert.match(troubles(started), /can't start without rabbit@hadoop001, rabbit@hadoop002/);
    assert.equal(await on('hadoop003', 'systemctl is-active rabbitmq-server || :'), 'inactive');
    const forgotten = await run('forget-node', '-e', 'node=hadoop001', '-e', 'offline=true');
    assert.match(troubles(forgotten), /Khepri/);
  });
});
