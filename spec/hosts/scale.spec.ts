import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { parse } from 'yaml';
import { hostAddress } from '../../lib/connection/lab/names.ts';
import {
  BROKERS,
  backends,
  type ClusterStatus,
  curlAs,
  deleteMember,
  PROXIES,
  partitionHandling,
  rabbit,
  scriptsEnded,
  vipHolder,
} from './support/cluster.ts';
import { initCluster, SPARE } from './support/cluster-project.ts';
import { lab, type Options, on, tasksWith, troubles } from './support/lab.ts';
import { underLoad } from './support/load/load.ts';
import { assertKilled, assertRejected, assertUnchanged } from './support/outcomes.ts';
import { UserProject } from './support/project.ts';

describe('a project of ts-play init on awkward hosts: site.ts, scale-out.ts and scale-in.ts @full', function () {
  this.timeout('25m');

  let project: UserProject;
  let passwords: { readonly rabbit_admin_password: string; readonly haproxy_stats_password: string };
  let original: string;

  before(async () => {
    project = new UserProject();
    await initCluster(project, ['haproxy'], {
      'group_vars/brokers.yml': 'ha_policy_mode: all\n',
      'host_vars/hadoop002.yml': 'rabbit_node_type: ram\n',
    });
    passwords = parse((await project.tsPlay(['vault', 'view', 'group_vars/all/vault.yml'])).stdout);
    original = await text();
    const built = await site();
    assert.equal(built.code, 0, troubles(built));
    assert.ok(!(SPARE in built.recap.hosts), 'spares are left alone');
    assertUnchanged(await site());
    await on(
      'hadoop001',
      'rabbitmqctl -q add_vhost plain && rabbitmqctl -q set_permissions -p plain admin ".*" ".*" ".*" && echo app-password | rabbitmqctl -q add_user app',
    );
    // Every virtual host gets the replication policy. This one replaces it, so that these queues have one copy.
    const own = `-p plain --priority 5 --apply-to queues own '^(alone|late)$' '{"message-ttl":3600000}'`;
    await on('hadoop001', `rabbitmqctl -q set_policy ${own}`);
    // One queue of each replicated type, in addition to the client's mirrored queue.
    await declare('hadoop001', '%2F/orders', { 'x-queue-type': 'quorum' });
    await declare('hadoop001', '%2F/bills', { 'x-queue-type': 'quorum' });
    await shrinkBills();
    // A stream with two replicas, which is too few too.
    await declare('hadoop001', '%2F/log', { 'x-queue-type': 'stream' });
    const streams = 'runuser -u rabbitmq -- /usr/lib/rabbitmq/bin/rabbitmq-streams';
    await on('hadoop001', `cd / && ${streams} -q delete_replica log rabbit@hadoop003`);
  });
  after(async () => {
    await project.dispose();
    await lab('down');
  });

  const text = () => readFile(join(project.folder, 'inventory.yml'), 'utf8');
  const site = (...args: readonly string[]) => project.play('site.ts', ['-i', 'inventory.yml', ...args]);
  const load = (work: () => Promise<void>) => underLoad(work, { password: passwords.rabbit_admin_password });
  const servers = (proxy: string) => backends(proxy, curlAs(`admin:${passwords.haproxy_stats_password}`));
  const scale = (way: 'in' | 'out', node: string, args: readonly string[] = [], options: Options = {}) =>
    project.play(`scale-${way}.ts`, ['--node', node, ...args], options);

  /** Runs the playbook, and kills it `after` milliseconds after the start of this task. */
  async function killed(way: 'in' | 'out', node: string, task: RegExp, after = 700): Promise<void> {
    let hit = false;
    await assertKilled(
      scale(way, node, [], {
        onLine(line, kill) {
          const event = JSON.parse(line) as { type: string; task?: string };
          if (hit || event.type !== 'applying' || !task.test(event.task ?? '')) return;
          hit = true;
          setTimeout(() => kill('SIGKILL'), after);
        },
      }),
    );
    assert.ok(hit, `it never came to ${task}`);
    await scriptsEnded([...BROKERS, SPARE]);
  }

  const declare = (host: string, path: string, args: object = {}) =>
    on(
      host,
      `${curlAs(`admin:${passwords.rabbit_admin_password}`)} -sf -X PUT -H 'content-type: application/json' \
-d '${JSON.stringify({ durable: true, arguments: args })}' http://${hostAddress(host)}:15672/api/queues/${path}`,
    );

  /** Two members are too few, so the next new node gets one. */
  const shrinkBills = () => deleteMember('hadoop001', 'bills', 'hadoop003');

  const members = async (host = 'hadoop001') =>
    [...(await rabbit<ClusterStatus>(host, 'cluster_status')).running_nodes]
      .sort()
      .map((node) => node.slice(7));

  const quorumMembers = async (wanted = 'quorum') =>
    (
      await rabbit<readonly { type: string; members: readonly string[] }[]>(
        'hadoop001',
        'list_queues type members',
      )
    )
      .filter(({ type }) => type === wanted)
      .map((queue) =>
        queue.members
          .map((node) => node.slice(7))
          .sort()
          .join(),
      );

  it('has built the cluster without a login of root, from a downloaded source', async () => {
    assert.deepEqual(await members(), [...BROKERS]);
    await vipHolder();
    assert.ok(project.downloads.includes('/keepalived-2.2.7.tar.gz'), project.downloads.join());
    const logins = await on(
      'hadoop001',
      "journalctl -o cat | grep -o '^Accepted publickey for [a-z]*' | tail -n 2 | uniq",
    );
    assert.equal(logins, 'Accepted publickey for ops');
  });

  it('runs with the fast failover that init has chosen', async () => {
    const timing =
      '{net_kernel:get_net_ticktime(), net_kernel:connecttime(), application:get_env(aten, poll_interval, 0), is_pid(whereis(ts_play_watchdog))}.';
    assert.equal(await on('hadoop003', `rabbitmqctl -q eval '${timing}'`), '{3,2000,500,true}');
  });

  it('repairs a host with one role', async () => {
    await on('hadoop002', 'systemctl disable haproxy');
    const played = await site('--role', 'haproxy-build');
    assert.equal(played.code, 0, troubles(played));
    assert.equal(tasksWith('changed', played).length, 1);
    assert.equal(await on('hadoop002', 'systemctl is-enabled haproxy'), 'enabled');
  });

  it('predicts a scale-out, and does not change the inventory', async () => {
    const check = await scale('out', SPARE, ['--check']);
    assert.equal(check.code, 0, troubles(check));
    assert.ok(
      tasksWith('changed', check).some((task) =>
        task.includes('quorum queues and streams have their members'),
      ),
    );
    assert.equal(await text(), original);
    assert.deepEqual(await members(), [...BROKERS]);
  });

  it('refuses to add a host that a broker can’t reach, before the first change', async () => {
    const route = '192.0.2.13';
    await on(SPARE, `ip route add blackhole ${route}`);
    const refused = await scale('out', SPARE).finally(() => on(SPARE, `ip route del blackhole ${route}`));
    assertRejected(refused);
    const reasons = refused.events.flatMap((event) => (event.type === 'gate' ? event.reasons : []));
    assert.match(reasons.join('\n'), /hadoop004 can't connect to ports 4369 and 25672 of hadoop003/);
  });

  it('refuses to add a host if names in /etc/hosts are wrong on either side', async () => {
    const wrong = (host: string, edit: string) =>
      on(host, `cp /etc/hosts /root/hosts; sed '${edit}' /root/hosts >/etc/hosts`);
    await wrong(SPARE, 's/^192.0.2.13 /192.0.2.12 /');
    await wrong('hadoop002', '/hadoop004/d');
    const refused = await scale('out', SPARE, ['-e', 'rabbit_hosts_entries=false']).finally(() =>
      Promise.all([SPARE, 'hadoop002'].map((host) => on(host, 'cat /root/hosts >/etc/hosts'))),
    );
    assertRejected(refused);
    const reasons = refused.events
      .flatMap((event) => (event.type === 'gate' ? event.reasons : []))
      .join('\n');
    assert.match(reasons, /hadoop004 can't find the broker on hadoop003: .* resolves to 192\.0\.2\.12, /);
    assert.match(reasons, /hadoop002 can't resolve hadoop004, /);
  });

  it('adds a spare host under load, also after two killed runs', async () => {
    const report = await load(async () => {
      await killed('out', SPARE, /member of the cluster/);
      await killed('out', SPARE, /queues and streams have their members/);
      const played = await scale('out', SPARE);
      assert.equal(played.code, 0, troubles(played));
    });
    assert.deepEqual(await members(), [...BROKERS, SPARE]);
    assert.deepEqual((await quorumMembers()).sort(), [
      BROKERS.join(),
      ['hadoop001', 'hadoop002', SPARE].join(),
    ]);
    assert.deepEqual(await quorumMembers('stream'), [['hadoop001', 'hadoop002', SPARE].join()]);
    for (const proxy of PROXIES) assert.ok(SPARE in (await servers(proxy)), proxy);
    assert.deepEqual(await partitionHandling([...BROKERS, SPARE]), Array(4).fill('pause_minority'));
    assertUnchanged(await scale('out', SPARE));
    assert.equal(report.reconnects, 0, JSON.stringify(report));
    const moved = (await text()).split('\n');
    assert.equal(moved.indexOf(`    ${SPARE}:`), moved.indexOf('    hadoop003:') + 1);
    assert.deepEqual([...moved].sort(), original.split('\n').sort(), 'every line is still there once');
  });

  it('refuses to remove the only copy of a durable queue, and shows how to allow it', async () => {
    await declare(SPARE, 'plain/alone');
    const refused = await scale('in', SPARE);
    assert.equal(refused.code, 2);
    const reasons = refused.events.flatMap((event) => (event.type === 'gate' ? event.reasons : []));
    assert.match(
      reasons.join(),
      /the only copy of classic queue alone \(vhost plain\) is on rabbit@hadoop004/,
    );
    assertRejected(refused);
    await on('hadoop001', 'rabbitmqctl -q delete_queue -p plain alone');
  });

  it('stops when a client declares a durable queue on the node while the node is drained', async () => {
    const tool = '/usr/lib/rabbitmq/bin/rabbitmq-upgrade';
    const declared = `rabbit_amqqueue:declare(rabbit_misc:r(<<"plain">>,queue,<<"late">>),true,false,[],none,<<"client">>).`;
    await on(
      SPARE,
      `cp ${tool} "$(readlink -f ${tool}).real"
cat >/root/drain <<'END'
#!/bin/sh
"$(readlink -f ${tool}).real" "$@" || exit
rabbitmqctl -q eval '${declared}'
END
chmod 755 /root/drain
mount --bind /root/drain ${tool}`,
    );
    const stopped = await scale('in', SPARE).finally(() => on(SPARE, `umount ${tool}`));
    assert.equal(stopped.code, 2);
    assert.match(troubles(stopped), /classic queue late \(vhost plain\)/);
    assert.deepEqual(await members(), [...BROKERS, SPARE]);
    assert.match(await on(SPARE, 'rabbitmqctl -q list_queues -p plain'), /^late\t/m);
    await on('hadoop001', 'rabbitmqctl -q delete_queue -p plain late');
  });

  it('stops at a failed step, and then changes neither the proxies nor the inventory', async () => {
    const before = await text();
    const tool = '/usr/lib/rabbitmq/bin/rabbitmq-upgrade';
    await on(SPARE, `mount --bind /bin/false ${tool}`);
    const broken = await scale('in', SPARE).finally(() => on(SPARE, `umount ${tool}`));
    assert.equal(broken.code, 2);
    assert.match(troubles(broken), /in maintenance mode/);
    assert.equal(await text(), before);
    assert.deepEqual(await members(), [...BROKERS, SPARE]);
    for (const proxy of PROXIES) assert.ok(SPARE in (await servers(proxy)), proxy);
    const told = broken.events.flatMap((event) => (event.type === 'warning' ? [event.text] : []));
    assert.match(told.join('\n'), /plays not started: proxies, policy, inventory/);
  });

  it('removes a running node under load, also after two killed runs', async () => {
    await load(async () => {
      // The task takes a fraction of a second. A later kill would hit the next task.
      await killed('in', SPARE, /no quorum queue or stream/, 20);
      // On a loaded machine it may have done that, and the application has stopped already.
      await killed('in', SPARE, /application of|forgotten by the cluster/);
      const played = await scale('in', SPARE);
      assert.equal(played.code, 0, troubles(played));
    });
    assert.deepEqual(await members(), [...BROKERS]);
    assert.deepEqual(await quorumMembers(), Array(2).fill(BROKERS.join()));
    for (const proxy of PROXIES) assert.ok(!(SPARE in (await servers(proxy))), proxy);
    const unit = 'systemctl is-active rabbitmq-server; systemctl is-enabled rabbitmq-server; true';
    assert.equal(await on(SPARE, unit), 'inactive\ndisabled');
    assertUnchanged(await scale('in', SPARE));
    assert.deepEqual((await text()).split('\n').sort(), original.split('\n').sort());
  });

  it('has saved the definitions, and restore.ts puts back what is lost', async () => {
    const restore = () => project.play('restore.ts');
    await on(
      'hadoop001',
      'rabbitmqctl -q delete_queue bills; rabbitmqctl -q delete_user app; rabbitmqctl -q clear_policy ha-all',
    );
    const restored = await restore();
    assert.equal(restored.code, 0, troubles(restored));
    assert.equal(tasksWith('changed', restored).length, 1);
    assert.match(await on('hadoop002', 'printf app-password | rabbitmqctl authenticate_user app'), /Success/);
    assert.match(
      await on('hadoop003', 'rabbitmqctl -q list_queues; rabbitmqctl -q list_policies'),
      /bills[\s\S]*ha-all\s/,
    );
    assertUnchanged(await restore());
  });

  it('removes a dead node, resets it when it is back, and can add it again', async () => {
    await shrinkBills();
    const joined = await scale('out', SPARE);
    assert.equal(joined.code, 0, troubles(joined));
    await lab('kill', SPARE);
    try {
      const left = await scale('in', SPARE, ['--no-write']);
      assert.equal(left.code, 0, troubles(left));
      assert.deepEqual(await members(), [...BROKERS]);
      const reports = left.events.flatMap((event) => (event.type === 'report' ? [event.title] : []));
      assert.deepEqual(
        reports.filter((title) => title !== 'saved definitions'),
        ['queues before and after', 'not written to inventory.yml'],
      );
      assert.match(await text(), /hadoop003:\n {4}hadoop004:\n/, 'the file is as it was');
    } finally {
      await lab('start', SPARE);
    }
    const tidied = await scale('in', SPARE);
    assert.equal(tidied.code, 0, troubles(tidied));
    assertUnchanged(await scale('in', SPARE));
    const again = await scale('out', SPARE);
    assert.equal(again.code, 0, troubles(again));
    assert.deepEqual(await members(), [...BROKERS, SPARE]);
  });

  it('moves the virtual address of a proxy before the proxy leaves', async () => {
    const holder = await vipHolder();
    const other = PROXIES.find((host) => host !== holder) ?? '';
    await load(async () => {
      const played = await scale('in', holder);
      assert.equal(played.code, 0, troubles(played));
    });
    assert.equal(await vipHolder(), other);
    assert.equal(
      await on(holder, 'systemctl is-active haproxy keepalived rabbitmq-server; true'),
      'inactive\n'.repeat(3).trim(),
    );
    assert.ok(!(await members(other)).includes(holder));
    assertUnchanged(await scale('in', holder));
    const last = await scale('in', other);
    assert.equal(last.code, 1);
    assert.match(troubles(last), /the last host of the group proxies/);
  });
});
