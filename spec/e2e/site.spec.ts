import assert from 'node:assert/strict';
import { encodings, leaks } from '../support/encodings.ts';
import {
  BROKERS,
  backends,
  type ClusterStatus,
  client,
  curlAs,
  fingerprint,
  freshLab,
  mainPids,
  PROXIES,
  partitionHandling,
  rabbit,
  STATS_CURL,
  STATS_PORT,
  VIP,
  vipHolders,
} from './support/cluster.ts';
import { describeContents } from './support/contents.ts';
import { lab, on, type Played, site, tasksWith, troubles, until } from './support/lab.ts';
import { ProcessWatch } from './support/process-watch.ts';
import { itNamesSabotages } from './support/sabotages.ts';

describe('site.ts on real hosts', function () {
  this.timeout('25m');

  before(() => freshLab());
  after(() => lab('down'));

  let predicted: Played;
  let first: Played;

  it('changes nothing on fresh hosts with --check', async () => {
    const before = await Promise.all(BROKERS.map(fingerprint));
    predicted = await site(['--check', '--diff']);
    assert.equal(predicted.code, 0, troubles(predicted));
    const after = await Promise.all(BROKERS.map(fingerprint));
    BROKERS.forEach((host, i) => {
      const [was, is] = [new Set(before[i]?.split('\n')), new Set(after[i]?.split('\n'))];
      assert.deepEqual(
        [...is].filter((line) => !was.has(line)),
        [],
        host,
      );
      assert.deepEqual(
        [...was].filter((line) => !is.has(line)),
        [],
        host,
      );
    });
    assert.ok(tasksWith('changed', predicted).length > 40);
  });

  const secrets = ['lab-admin-password', 'lab-stats-password', 'lab-vrrp'];
  it('never shows a secret, also not in the diffs of check mode', () => {
    assert.deepEqual(leaks(predicted.stdout + predicted.stderr, secrets), []);
  });

  it('builds the cluster, with the secrets in no output, argument or environment', async () => {
    const watch = new ProcessWatch(secrets.flatMap((secret) => Object.values(encodings(secret))));
    first = await site(['-vvv']);
    const { found, rounds } = await watch.end();
    assert.equal(first.code, 0, troubles(first));
    assert.deepEqual(leaks(first.stdout + first.stderr, secrets), []);
    assert.deepEqual(found, []);
    assert.ok(rounds > 100, `${rounds} rounds`);
  });

  it('changes exactly what check mode predicted', () => {
    assert.deepEqual(tasksWith('changed', first), tasksWith('changed', predicted));
    assert.deepEqual(tasksWith('unknown', predicted), []);
  });

  it('compiles each source once, on another proxy, and shares the build', () => {
    const compiled = tasksWith('changed', first).filter((task) => / \| build /.test(task));
    assert.deepEqual(
      compiled.map((task) => task.replace(/ \d.*$/, '')),
      ['hadoop001 | haproxy-build | build haproxy', 'hadoop002 | keepalived-build | build keepalived'],
    );
  });

  it('has three running nodes, with hadoop002 as ram node', async () => {
    for (const host of BROKERS) {
      const status = await rabbit<ClusterStatus>(host, 'cluster_status');
      assert.deepEqual(
        [...status.running_nodes].sort(),
        BROKERS.map((name) => `rabbit@${name}`),
      );
      assert.deepEqual([...status.disk_nodes].sort(), ['rabbit@hadoop001', 'rabbit@hadoop003']);
      assert.deepEqual(status.ram_nodes, ['rabbit@hadoop002']);
      assert.equal(status.cluster_name, 'lab');
    }
  });

  it('sets pause_minority on every broker by default, and does not change rabbitmq.conf', async () => {
    assert.deepEqual(
      await partitionHandling(),
      BROKERS.map(() => 'pause_minority'),
    );
    for (const host of BROKERS) {
      assert.equal(await on(host, 'ls /etc/rabbitmq/rabbitmq.conf 2>/dev/null || echo none'), 'none');
    }
  });

  it('has the same cookie on all hosts, with mode 0400 and the broker’s user as owner', async () => {
    const said = await Promise.all(
      BROKERS.map((host) =>
        on(
          host,
          "stat -c '%a %U %G' /var/lib/rabbitmq/.erlang.cookie; rabbitmq-diagnostics -q erlang_cookie_hash",
        ),
      ),
    );
    assert.equal(new Set(said).size, 1, said.join('\n'));
    assert.match(said[0] ?? '', /^400 rabbitmq rabbitmq\n\S{20,}/);
    // Debian's package would replace the 20 letters that Erlang generated.
    assert.equal(await on('hadoop001', 'wc -c </var/lib/rabbitmq/.erlang.cookie'), '64');
  });

  it('has an administrator and the policy, but no guest', async () => {
    const users = await rabbit<readonly { user: string; tags: readonly string[] }[]>(
      'hadoop003',
      'list_users',
    );
    assert.deepEqual(users, [{ user: 'admin', tags: ['administrator'] }]);
    await on('hadoop003', 'printf "%s" lab-admin-password | rabbitmqctl -q authenticate_user admin');
    const [policy, ...others] = await rabbit<readonly Record<string, unknown>[]>(
      'hadoop003',
      'list_policies',
    );
    assert.deepEqual(others, []);
    assert.equal(policy?.name, 'ha-all');
    assert.deepEqual(JSON.parse(String(policy?.definition)), {
      'ha-mode': 'all',
      'ha-sync-mode': 'automatic',
    });
  });

  it('has all backends up on both proxies, and a stats page that requires a password', async () => {
    for (const proxy of PROXIES) {
      const up = await until(
        () => backends(proxy),
        (status) => Object.values(status).every((word) => word === 'UP'),
        20,
      );
      assert.deepEqual(up, { hadoop001: 'UP', hadoop002: 'UP', hadoop003: 'UP' }, proxy);
      const url = `http://127.0.0.1:${STATS_PORT}/stats`;
      const code = (curl: string) => on(proxy, `${curl} -s -o /dev/null -w '%{http_code}' ${url}`);
      assert.equal(await code('curl'), '401');
      assert.equal(await code(curlAs('admin:wrong')), '401');
      assert.equal(await code(STATS_CURL), '200');
    }
  });

  it('has the virtual IP on exactly one host', async () => {
    assert.equal((await vipHolders()).length, 1);
    assert.deepEqual(await vipHolders(['hadoop003']), []);
  });

  it('serves a real client through virtual IP and HAProxy, with a mirrored queue', async () => {
    const report = await client(4);
    assert.ok(report.confirmed > 20, JSON.stringify(report));
    assert.equal(report.lost, 0);
    const queues = await rabbit<readonly { name: string; slave_pids: readonly string[] }[]>(
      'hadoop001',
      'list_queues name slave_pids',
    );
    assert.equal(queues.find(({ name }) => name === 'e2e.client')?.slave_pids.length, 2);
  });

  it('changes and restarts nothing in the second run, and needs few round trips', async () => {
    const pids = () =>
      Promise.all([
        mainPids('rabbitmq-server', BROKERS),
        mainPids('haproxy', PROXIES),
        mainPids('keepalived', PROXIES),
      ]);
    const before = await pids();
    const second = await site();
    assert.equal(second.code, 0, troubles(second));
    for (const [host, counts] of Object.entries(second.recap.hosts)) {
      assert.equal(counts.changed, 0, host);
      assert.equal(counts.failed + counts.unknown + counts.unreachable, 0, host);
      assert.ok(counts.roundTrips <= 12, `${host}: ${counts.roundTrips} round trips`);
    }
    assert.deepEqual(await pids(), before);
  });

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
    assert.deepEqual(tasksWith('changed', check), drifted, troubles(check));
    assert.deepEqual(await Promise.all(BROKERS.map(fingerprint)), before);
    assert.match(check.stdout, /-# by hand/);
    const repair = await site();
    assert.equal(repair.code, 0, troubles(repair));
    assert.deepEqual(tasksWith('changed', repair), drifted);
    assert.deepEqual(await mainPids('haproxy', PROXIES), haproxy, 'reloaded, not restarted');
    assert.equal(await on('hadoop003', 'stat -c %a /var/lib/rabbitmq/.erlang.cookie'), '400');
    assert.match(await on('hadoop001', 'rabbitmqctl -q list_policies'), /ha-all/);
    assert.equal(await on('hadoop002', 'systemctl is-active keepalived'), 'active');
    assert.equal((await on('hadoop001', 'cat /etc/haproxy/haproxy.cfg')).includes('by hand'), false);
  });

  it('keeps the partition handling that an operator has set, and reports it', async () => {
    const conf = '/etc/rabbitmq/rabbitmq.conf';
    const eachDoes = (script: string) => Promise.all(BROKERS.map((host) => on(host, script)));
    await eachDoes(`echo 'cluster_partition_handling = autoheal' >${conf}`);
    const config = ['--role', 'rabbit-config'];
    const check = await site([...config, '--check']);
    const played = await site(config);
    assert.equal(played.code, 0, troubles(played));
    assert.deepEqual(tasksWith('changed', played), tasksWith('changed', check));
    assert.deepEqual(
      await partitionHandling(),
      BROKERS.map(() => 'autoheal'),
    );
    const reports = played.events.flatMap((event) => (event.type === 'report' ? [event.text] : []));
    assert.match(
      reports.join(),
      /hadoop001, hadoop002, hadoop003: .* = autoheal in \/etc\/rabbitmq\/rabbitmq\.conf/,
    );
    assert.deepEqual(
      await eachDoes(`cat ${conf}`),
      BROKERS.map(() => 'cluster_partition_handling = autoheal'),
    );
    assert.deepEqual(tasksWith('changed', await site(config)), []);
    await eachDoes(`echo 'cluster_partition_handling = ignore' >${conf}`);
    const warned = await site(config);
    assert.deepEqual(tasksWith('changed', warned), []);
    assert.match(
      JSON.stringify(warned.events.filter(({ type }) => type === 'warning')),
      /= ignore in .*pause_minority/,
    );
    await eachDoes(
      `rm ${conf}; rabbitmqctl -q eval 'application:set_env(rabbit, cluster_partition_handling, ignore).'`,
    );
    const back = await site(config);
    assert.equal(back.code, 0, troubles(back));
    assert.deepEqual(
      await partitionHandling(),
      BROKERS.map(() => 'pause_minority'),
    );
  });

  it('refuses a virtual IP that another machine has', async () => {
    await on('hadoop003', 'ip addr add 192.0.2.201/24 dev eth0');
    const played = await site(['-e', `{"keepalived_vips": ["${VIP}/24", "192.0.2.201/24"]}`]);
    await on('hadoop003', 'ip addr del 192.0.2.201/24 dev eth0');
    assert.match(troubles(played), /192\.0\.2\.201 belongs to another machine/);
    assert.deepEqual(tasksWith('changed', played), []);
  });

  itNamesSabotages();
  describeContents();

  it('runs a single role', async () => {
    const only = await site(['--role', 'haproxy-build']);
    assert.equal(only.code, 0, troubles(only));
    const roles = new Set(only.events.flatMap((event) => (event.type === 'task' ? [event.role] : [])));
    assert.deepEqual([...roles], ['haproxy-build']);
    assert.deepEqual(Object.keys(only.recap.hosts).sort(), [...PROXIES]);
  });

  it('works with a login user who needs a password for sudo, in as few round trips', async () => {
    const password = 'ops-sudo-password';
    const sudoers = '/etc/sudoers.d/ops';
    const eachDoes = (script: string) => Promise.all(BROKERS.map((host) => on(host, script)));
    await eachDoes(`echo 'ops:${password}' | chpasswd; echo 'ops ALL=(ALL) ALL' >${sudoers}`);
    try {
      const login = ['-e', 'ansible_user=ops', '-e'];
      const played = await site([...login, `ansible_become_password=${password}`]);
      assert.equal(played.code, 0, troubles(played));
      assert.deepEqual(tasksWith('changed', played), []);
      assert.ok(!`${played.stdout}${played.stderr}`.includes(password));
      for (const [host, { roundTrips }] of Object.entries(played.recap.hosts))
        assert.ok(roundTrips <= 12, `${host}: ${roundTrips} round trips`);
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
    assert.equal(sudoer.code, 0, troubles(sudoer));
    assert.deepEqual(tasksWith('changed', sudoer), []);
    const other = await site(['-e', 'ansible_user=plain', '--check']);
    assert.equal(other.code, 2);
    assert.match(troubles(other), /sudo refused/);
  });

  it('moves the virtual IP when HAProxy dies and stays down, and clients continue', async () => {
    const [holder = ''] = await vipHolders();
    const other = PROXIES.find((host) => host !== holder) ?? '';
    const running = client(20);
    await new Promise((resolve) => setTimeout(resolve, 5000));
    await on(holder, 'systemctl mask --runtime haproxy && systemctl kill -s KILL haproxy');
    assert.deepEqual(
      await until(
        () => vipHolders(),
        (hosts) => hosts.join() === other,
        20,
      ),
      [other],
    );
    const report = await running;
    assert.equal(report.lost, 0, JSON.stringify(report));
    assert.ok(report.reconnects >= 1, JSON.stringify(report));
    await on(holder, 'systemctl unmask --runtime haproxy; systemctl start haproxy');
    // Without preemption the virtual IP stays on its new host.
    await new Promise((resolve) => setTimeout(resolve, 8000));
    assert.deepEqual(await vipHolders(), [other]);
    assert.equal((await client(2)).lost, 0);
  });

  it('moves the virtual IP when keepalived stops', async () => {
    const [holder = ''] = await vipHolders();
    const other = PROXIES.find((host) => host !== holder) ?? '';
    await on(holder, 'systemctl stop keepalived');
    assert.deepEqual(
      await until(
        () => vipHolders(),
        (hosts) => hosts.join() === other,
        20,
      ),
      [other],
    );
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
    await until(
      () => rabbit<ClusterStatus>('hadoop001', 'cluster_status'),
      ({ running_nodes }) => running_nodes.length === 3,
      60,
    );
    const last = await site();
    assert.equal(last.code, 0, troubles(last));
  });
});
