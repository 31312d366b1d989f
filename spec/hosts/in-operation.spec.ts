import assert from 'node:assert/strict';
import { until } from '../support/polling.ts';
import {
  ADMIN_CURL,
  BROKERS,
  type ClusterStatus,
  fingerprint,
  mainPids,
  PROXIES,
  rabbit,
  untilBackendsUp,
  VIP,
  vipHolder,
  vipHolders,
} from './support/cluster.ts';
import { describeContents } from './support/contents.ts';
import { itRepairsDriftByRole } from './support/drift.ts';
import { clusterLab, remove, setInventory } from './support/init-cluster.ts';
import { lab, on, site, troubles } from './support/lab.ts';
import { describeLeftOut } from './support/left-out.ts';
import { assertServesClient, underLoad } from './support/load/load.ts';
import { assertRejected, assertUnchanged, changedTasks, succeeded } from './support/outcomes.ts';
import { itNamesSabotages } from './support/sabotages.ts';
import { describeStoppedLeader } from './support/stopped-leader.ts';
import { describeWalk } from './support/walk/walk.ts';

async function vipMovesTo(host: string): Promise<void> {
  await until(vipHolders, (hosts) => hosts.join() === host, 60);
}

describe('site.ts on a cluster in operation @full', function () {
  this.timeout('25m');

  before(async () => {
    await clusterLab();
    // Without the variable, a new name of the cluster is no drift.
    await setInventory('rabbit_cluster_name: lab\n');
    succeeded(await site(['--role', 'rabbit-join']));
  });
  after(remove);

  it('repairs drift as predicted, and changes nothing else', async () => {
    await on('hadoop001', 'echo "# by hand" >> /etc/haproxy/haproxy.cfg');
    await on('hadoop002', 'systemctl stop keepalived');
    await on('hadoop003', 'chmod 0644 /var/lib/rabbitmq/.erlang.cookie');
    await on('hadoop002', 'rabbitmqctl -q clear_policy ha-all');
    const drifted = [
      'hadoop001 | ha-policy | policy ha-all on /',
      'hadoop001 | haproxy-build | file /etc/haproxy/haproxy.cfg',
      'hadoop001 | haproxy-build | reload haproxy',
      'hadoop002 | keepalived-build | service keepalived started',
      'hadoop003 | erlang-cookie | Erlang cookie /var/lib/rabbitmq/.erlang.cookie',
    ];
    const haproxy = await mainPids('haproxy', PROXIES);
    const before = await Promise.all(BROKERS.map(fingerprint));
    const check = await site(['--check', '--diff']);
    assert.deepEqual(changedTasks(check), drifted);
    assert.deepEqual(await Promise.all(BROKERS.map(fingerprint)), before);
    assert.match(check.stdout, /-# by hand/);
    const repair = await site();
    assert.deepEqual(changedTasks(repair), drifted);
    assert.deepEqual(await mainPids('haproxy', PROXIES), haproxy, 'reloaded, not restarted');
    assert.equal(await on('hadoop003', 'stat -c %a /var/lib/rabbitmq/.erlang.cookie'), '400');
    assert.match(await on('hadoop001', 'rabbitmqctl -q list_policies'), /\sha-all\s/);
    assert.equal(await on('hadoop002', 'systemctl is-active keepalived'), 'active');
    assert.equal((await on('hadoop001', 'cat /etc/haproxy/haproxy.cfg')).includes('by hand'), false);
  });

  it('refuses a virtual IP that another machine has', async () => {
    await on('hadoop003', 'ip addr add 192.0.2.201/24 dev eth0');
    const played = await site(['-e', `{"keepalived_vips": ["${VIP}/24", "192.0.2.201/24"]}`]);
    await on('hadoop003', 'ip addr del 192.0.2.201/24 dev eth0');
    assert.match(troubles(played), /192\.0\.2\.201 belongs to another machine/);
    assertRejected(played);
  });

  it('warns about a policy that ends the mirroring of a queue, unless it has mirror: true', async () => {
    const queue = (method: string) =>
      on(
        'hadoop003',
        `${ADMIN_CURL} -sSf -X ${method} -d '{"durable":true}' http://192.0.2.13:15672/api/queues/%2F/invoices`,
      );
    const ttl = { name: 'ttl', pattern: '^inv', priority: 1, definition: { 'message-ttl': 1000 } };
    await queue('PUT');
    const check = (entry: object) => {
      const vars = JSON.stringify({ rabbit_entities_policies: [{ ...ttl, ...entry }] });
      return site(['--check', '--role', 'rabbit-entities', '-e', vars]);
    };
    const [ended, kept] = [await check({}), await check({ mirror: true })];
    await queue('DELETE');
    const loss = /end the replication of a mirrored queue: invoices on \/ \(policy ttl\)/;
    assert.match(succeeded(ended).stdout, loss);
    assert.doesNotMatch(succeeded(kept).stdout, loss);
  });

  itNamesSabotages();
  describeWalk();
  describeContents();
  describeLeftOut();
  describeStoppedLeader();

  itRepairsDriftByRole(site);

  it('works with a login user who needs a password for sudo, in as few round trips', async () => {
    const password = 'ops-sudo-password';
    const sudoers = '/etc/sudoers.d/ops';
    const eachDoes = (script: string) => Promise.all(BROKERS.map((host) => on(host, script)));
    await eachDoes(`echo 'ops:${password}' | chpasswd; echo 'ops ALL=(ALL) ALL' >${sudoers}`);
    try {
      const login = ['-e', 'ansible_user=ops', '-e'];
      const mostRoundTrips = async () => {
        const played = await site([...login, `ansible_become_password=${password}`]);
        assertUnchanged(played);
        assert.ok(!`${played.stdout}${played.stderr}`.includes(password));
        return Math.max(...Object.values(played.recap.hosts).map(({ roundTrips }) => roundTrips));
      };
      // On a loaded machine the look-ahead may reach its time limit. Its probes then run again.
      await until(mostRoundTrips, (count) => count <= 12, 240);
      const wrong = await site([...login, 'ansible_become_password=nonsense', '--check']);
      assert.equal(wrong.code, 2);
      assert.match(troubles(wrong), /sudo refused to start a shell: wrong password/);
      const failures = await eachDoes('journalctl -t sudo -o cat | grep -c "authentication failure"');
      assert.deepEqual(failures, ['1', '1', '1']);
    } finally {
      await eachDoes(`echo 'ops ALL=(ALL) NOPASSWD: ALL' >${sudoers}`);
    }
  });

  it('works with passwordless sudo, and reports the reason for a user who may not use it', async () => {
    const sudoer = await site(['-e', 'ansible_user=ops', '--check']);
    assertUnchanged(sudoer);
    const other = await site(['-e', 'ansible_user=plain', '--check']);
    assert.equal(other.code, 2);
    assert.match(troubles(other), /sudo refused/);
  });

  it('moves the virtual IP when HAProxy dies and stays down, and clients continue', async () => {
    const holder = await vipHolder();
    const other = PROXIES.find((host) => host !== holder) ?? '';
    const report = await underLoad(async () => {
      await on(holder, 'systemctl mask --runtime haproxy && systemctl kill -s KILL haproxy');
      await vipMovesTo(other);
    });
    assert.ok(report.reconnects >= 1, JSON.stringify(report));
    await on(holder, 'systemctl unmask --runtime haproxy; systemctl start haproxy');
    // Without preemption the virtual IP stays on its new host.
    await new Promise((resolve) => setTimeout(resolve, 8000));
    assert.deepEqual(await vipHolders(), [other]);
    await assertServesClient();
  });

  it('moves the virtual IP when keepalived stops', async () => {
    const holder = await vipHolder();
    const other = PROXIES.find((host) => host !== holder) ?? '';
    await on(holder, 'systemctl stop keepalived');
    await vipMovesTo(other);
    const repair = await site(['--role', 'keepalived-build']);
    assert.equal(repair.code, 0, troubles(repair));
    assert.equal((await vipHolders()).length, 1);
  });

  it('continues without an unreachable host, and ends with exit code 4', async () => {
    await lab('cut', 'hadoop003');
    try {
      const played = await site();
      assert.equal(played.code, 4, troubles(played));
      const { hadoop001, hadoop002, hadoop003 } = played.recap.hosts;
      assert.equal(hadoop003?.unreachable, 1);
      for (const host of [hadoop001, hadoop002]) {
        assert.equal(host?.failed, 0, troubles(played));
        assert.ok((host?.ok ?? 0) > 10);
      }
    } finally {
      await lab('heal', 'hadoop003');
    }
  });

  it(`leaves ${VIP} reachable and the cluster healthy`, async () => {
    // The broker that was cut off may have paused, and gives no status until it has started again.
    for (const host of BROKERS.toReversed())
      await until(
        () => rabbit<ClusterStatus>(host, 'cluster_status').catch(() => undefined),
        (status) => status?.running_nodes.length === 3,
        180,
      );
    await untilBackendsUp();
    await vipHolder();
    await underLoad((confirms) => confirms());
    assertUnchanged(await site());
  });
});
