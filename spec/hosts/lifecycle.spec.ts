import assert from 'node:assert/strict';
import { describeBackups, describeRebootsForUpdates } from './support/chores.ts';
import { ADMIN_CURL, BROKERS, deleteMember, mainPids, rabbit } from './support/cluster.ts';
import { describeDrain } from './support/drain.ts';
import { clusterLab, remove, setInventory } from './support/init-cluster.ts';
import { lab, on, type Played, troubles } from './support/lab.ts';
import { assertAsPredicted, assertUnchanged, endedWith, succeeded } from './support/outcomes.ts';
import { itProtectsTheActiveProxy } from './support/proxy-changes.ts';
import { completesKilledRestart, gateReasons, run } from './support/rolling.ts';

describe("a cluster's life cycle on real hosts @full", function () {
  this.timeout('15m');

  before(async () => {
    await clusterLab();
    // A ram node changes the order of a stop, and which node can forget another. The spec `cluster` has only disc nodes.
    await setInventory(`rabbit_node_type: "{{ 'ram' if inventory_hostname == 'hadoop002' else 'disc' }}"\n`);
    succeeded(await run('site'));
  });
  after(remove);

  it('stops as predicted, the ram node first, and records the order on every host', async () => {
    await on('hadoop001', 'rabbitmqctl -q add_vhost lost');
    const predicted = await run('stop-cluster', ['--check']);
    const stopped = await run('stop-cluster');
    assertAsPredicted(stopped, predicted);
    for (const host of BROKERS) {
      assert.equal(await on(host, 'systemctl is-active rabbitmq-server || :'), 'inactive');
      assert.deepEqual(JSON.parse(await on(host, 'cat /var/lib/ts-play/rabbitmq/stop-order.json')), {
        order: ['rabbit@hadoop002', 'rabbit@hadoop003', 'rabbit@hadoop001'],
      });
    }
    assertUnchanged(await run('stop-cluster'));
  });

  it('starts all nodes again, and restore.ts puts back what is lost since the stop', async () => {
    const started = await run('start-cluster');
    assert.equal(started.code, 0, troubles(started));
    const { running_nodes } = await rabbit<{ readonly running_nodes: readonly string[] }>(
      'hadoop002',
      'cluster_status',
    );
    assert.equal(running_nodes.length, 3);
    assertUnchanged(await run('start-cluster'));
    await on('hadoop001', 'rabbitmqctl -q clear_policy ha-all; rabbitmqctl -q delete_vhost lost');
    const restored = await run('restore');
    assert.equal(restored.code, 0, troubles(restored));
    const found = 'rabbitmqctl -q list_policies; rabbitmqctl -q list_vhosts';
    assert.match(await on('hadoop003', found), /^\/\sha-all\s[\s\S]*^lost$/m);
    // site.ts would give the administrator permissions on it, and a later test expects no change.
    await on('hadoop001', 'rabbitmqctl -q delete_vhost lost');
  });

  it('completes a killed rolling restart while a client loses no message', completesKilledRestart);

  it('changes nothing while a queue would lose its majority', async () => {
    const queue = 'http://192.0.2.11:15672/api/queues/%2F/at-risk';
    const api = (args: string) => on('hadoop001', `${ADMIN_CURL} -sf ${args} ${queue}`);
    await api(
      `-X PUT -H content-type:application/json -d '{"durable":true,"arguments":{"x-queue-type":"quorum"}}'`,
    );
    await deleteMember('hadoop001', 'at-risk', 'hadoop002');
    const before = await mainPids('rabbitmq-server', BROKERS);
    const refused = await run('restart-rolling');
    assert.equal(refused.code, 2);
    assert.match(gateReasons(refused), /at-risk would have 1 of 2 members left/);
    assert.deepEqual(await mainPids('rabbitmq-server', BROKERS), before);
    await api('-X DELETE');
  });

  itProtectsTheActiveProxy();
  describeDrain();
  describeBackups();
  describeRebootsForUpdates();

  // A suite, because the suites above run after all single tests.
  describe('after the loss of a host', () => {
    /** The lost host is still in the inventory, so a run that does its work ends with exit code 4. */
    function assertOnlyUnreachable(played: Played): void {
      const { hadoop002, hadoop003 } = endedWith(4, played).recap.hosts;
      for (const host of [hadoop002, hadoop003])
        assert.deepEqual([host?.failed, host?.unreachable], [0, 0], troubles(played));
    }

    it('reports which lost node it waits for, and starts after rabbit-forget has removed it', async () => {
      succeeded(await run('stop-cluster'));
      await lab('kill', 'hadoop001');
      const blocked = endedWith(4, await run('start-cluster'));
      assert.match(troubles(blocked), /can't start without rabbit@hadoop001/);
      assert.match(troubles(blocked), /forget_cluster_node --offline rabbit@hadoop001/);
      assert.match(troubles(blocked), /--without hadoop001 /);
      assert.equal(await on('hadoop003', 'systemctl is-active rabbitmq-server || :'), 'inactive');
      assertOnlyUnreachable(await run('forget-node', ['-e', 'node=hadoop001', '-e', 'offline=true']));
      assertOnlyUnreachable(await run('start-cluster'));
      const online = await run('forget-node', ['--node', 'hadoop001', '--limit', 'hadoop002,hadoop003']);
      assert.equal(online.code, 0, troubles(online));
      const { running_nodes, disk_nodes } = await rabbit<{
        readonly running_nodes: readonly string[];
        readonly disk_nodes: readonly string[];
      }>('hadoop003', 'cluster_status');
      assert.deepEqual([...running_nodes].sort(), ['rabbit@hadoop002', 'rabbit@hadoop003']);
      assert.deepEqual(disk_nodes, ['rabbit@hadoop003']);
    });
  });
});
