import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { packageRoot } from '../../lib/util/package.ts';
import type { HaproxyVars } from '../../roles/domain/settings/haproxy.ts';
import { haproxyConfig } from '../../roles/haproxy-build/config.ts';
import { brokers, haproxyWith } from '../roles/haproxy-build/hosts.ts';
import { pem } from '../roles/haproxy-build/pem.ts';
import { until } from '../support/polling.ts';
import { describeClients, describeClientsWithTls } from './support/clients.ts';
import { BROKERS, backends, FRONT_PORT, mainPids, PROXIES, vipHolders } from './support/cluster.ts';
import { describeDrain } from './support/drain.ts';
import { clusterLab, remove } from './support/init-cluster.ts';
import { type Ended, LAB, on, type Played, play, site, tasksWith, troubles, tsPlay } from './support/lab.ts';
import { underLoad } from './support/load/load.ts';
import { assertAsPredicted, assertRejected, assertUnchanged } from './support/outcomes.ts';
import { describeProxyChanges } from './support/proxy-changes.ts';
import { describeFailedSettings, describeOneSide } from './support/shared-settings.ts';

const SOCKET = '/run/haproxy/admin.sock';
const [PROXY] = PROXIES;

/** How often brokers and certificates change under load. The full proof: `PROXY_CYCLES=20 node spec/run.mjs proxy-options`. */
const CYCLES = Number(process.env['PROXY_CYCLES'] ?? 3);

/** Combinations of options that lead to different configurations of HAProxy. */
const COMBINATIONS: Readonly<Record<string, Partial<HaproxyVars>>> = {
  defaults: {},
  'round robin': { haproxy_balance: 'roundrobin' },
  'AMQP check': { haproxy_check: 'amqp' },
  'AMQP check with PROXY protocol': { haproxy_check: 'amqp', haproxy_proxy_protocol: true },
  'PROXY protocol': { haproxy_proxy_protocol: true },
  'member check': { haproxy_check: 'member', haproxy_proxy_protocol: true, haproxy_mqtt_port: 1884 },
  TLS: { haproxy_tls_port: 5674, haproxy_tls_min_version: 'TLSv1.3' },
  'TLS alone': { haproxy_tls_port: 5674, haproxy_tls_only: true },
  'addresses of its own': {
    haproxy_front_addresses: ['192.0.2.200', 'fd00::1'],
    haproxy_front_port: 5672,
  },
  metrics: { haproxy_metrics_port: 8405 },
};

describe('options of the proxies on real hosts @full', function () {
  this.timeout('15m');

  const folder = mkdtempSync(join(tmpdir(), 'ts-play-options-'));
  const pemFile = join(folder, 'front.pem');
  const drain = join(folder, 'drain.ts');
  const filesOfProxy = () => on(PROXY, 'ls /etc/haproxy');
  let files: string;

  before(async () => {
    writeFileSync(pemFile, pem().reveal(), { mode: 0o600 });
    writeFileSync(drain, DRAIN);
    await clusterLab();
    files = await filesOfProxy();
  });
  after(async () => {
    rmSync(folder, { recursive: true, force: true });
    await remove();
  });

  const options = [
    `haproxy_tls_port=5674`,
    `haproxy_tls_pem_file=${pemFile}`,
    'haproxy_metrics_port=8405',
    'keepalived_unicast=false',
  ].flatMap((text) => ['-e', text]);
  const further = JSON.stringify({
    keepalived_instances: [{ name: 'second', virtual_router_id: 52, vips: ['192.0.2.201/24'] }],
  });

  for (const [name, changed] of Object.entries(COMBINATIONS)) {
    it(`HAProxy accepts ${name}`, async () => {
      const text = haproxyConfig(haproxyWith(changed), brokers);
      const script = `umask 077; d=$(mktemp -d); cat >$d/haproxy.cfg
cat >$d/front.pem <<'END'
${pem().reveal()}END
sed -i "s|/etc/haproxy/front.pem|$d/front.pem|" $d/haproxy.cfg
/usr/sbin/haproxy -c -f $d/haproxy.cfg -f /etc/haproxy/users.cfg; code=$?; rm -rf $d; exit $code`;
      const ended = await tsPlay(['lab', 'exec', '--name', LAB, PROXY, '--', 'sh', '-c', script], {
        stdin: text,
      });
      assert.equal(ended.code, 0, ended.stderr);
      assert.doesNotMatch(ended.stderr, /WARNING/);
    });
  }

  it('takes TLS, metrics and a second group, as predicted', async () => {
    const check = await site(['--check', '--diff', ...options, '-e', further]);
    assert.equal(check.code, 0, troubles(check));
    const run = await site(['--diff', ...options, '-e', further]);
    assertAsPredicted(run, check);
    for (const { stdout, stderr } of [check, run]) {
      assert.doesNotMatch(stdout + stderr, /PRIVATE KEY|lab-admin-password/);
    }
    const again = await site([...options, '-e', further]);
    assertUnchanged(again);
  });

  it('keeps the login of the check and the key private', async () => {
    assert.equal(
      await on(PROXY, 'stat -c %a /etc/haproxy/check-login.map /etc/haproxy/front.pem | uniq'),
      '600',
    );
  });

  it('serves TLS, but no version below the minimum', async () => {
    const greet = (flags: string) =>
      tsPlay([
        'lab',
        'enter',
        '--name',
        LAB,
        '--',
        'sh',
        '-c',
        `printf 'AMQP\\0\\0\\11\\1' |
timeout 5 openssl s_client -quiet -connect 192.0.2.200:5674 ${flags} -CAfile ${pemFile} -verify_return_error`,
      ]);
    assert.match((await greet('-tls1_3')).stdout, /capabilities/);
    assert.match((await greet('-tls1_2')).stdout, /capabilities/);
    assert.doesNotMatch((await greet('-tls1_1')).stdout, /capabilities/);
  });

  it('serves metrics, and has each group of addresses on one host', async () => {
    assert.match(await on(PROXY, 'curl -s 127.0.0.1:8405/metrics'), /^haproxy_backend_active_servers/m);
    assert.equal((await vipHolders()).length, 1);
    const second = await Promise.all(PROXIES.map((host) => on(host, 'ip -o -4 addr show to 192.0.2.201')));
    assert.equal(second.filter(Boolean).length, 1);
  });

  it('drains a broker through the runtime socket, once', async () => {
    const run = (word: string): Promise<Played> =>
      play(drain, ['-e', `drain_state=${word}`], { cwd: folder });
    const state = () =>
      on(
        PROXY,
        `echo 'show servers state rabbitmq_cluster' | socat - UNIX:${SOCKET} | awk '$4 == "hadoop003" {print $7}'`,
      );
    for (const [word, bits] of [
      ['drain', '8'],
      ['maint', '1'],
      ['ready', '0'],
    ] as const) {
      const done = await run(word);
      assert.equal(done.code, 0, troubles(done));
      assert.equal(tasksWith('changed', done).length, PROXIES.length);
      assert.equal(await state(), bits);
      assertUnchanged(await run(word));
    }
  });

  it('reloads under load without losing a connection', async () => {
    const before = await mainPids('haproxy', PROXIES);
    const script = new URL('./support/held-connections.ts', import.meta.url).pathname;
    const running = tsPlay(
      ['lab', 'enter', '--name', LAB, '--', process.execPath, script, '192.0.2.11', String(FRONT_PORT), '12'],
      { stdin: 'lab-admin-password' },
    );
    await new Promise((resolve) => setTimeout(resolve, 4000));
    for (let round = 0; round < 4; round += 1) {
      await on('hadoop001', 'systemctl reload haproxy');
      await new Promise((resolve) => setTimeout(resolve, 1000));
    }
    const { stdout, stderr } = await running;
    const report = JSON.parse(stdout) as Readonly<Record<string, number>>;
    assert.ok((report['confirmed'] ?? 0) > 100 && (report['opened'] ?? 0) > 10, stdout + stderr);
    assert.deepEqual([report['closed'], report['refused']], [0, 0], stdout);
    assert.deepEqual(await mainPids('haproxy', PROXIES), before);
  });

  it('changes brokers and certificates without closing a connection, although a reload closes all after 5 s', async () => {
    // A new haproxy_hard_stop_after alone needs no reload, and would count only after the next one.
    // Two brokers have no fast failover, so the default timeout of the check would change with the backends.
    const settings = [
      'haproxy_hard_stop_after=5s',
      'haproxy_timeout_connect=6s',
      'haproxy_check_timeout=2s',
    ].flatMap((text) => ['-e', text]);
    const change = (...more: readonly string[]) =>
      site(['--role', 'haproxy-build', ...options, ...settings, ...more]);
    // A reload that affects no connection has no warning.
    await withHeldConnections(join(folder, 'reloading'), async () => {
      const reloaded = await change();
      assert.equal(reloaded.code, 0, troubles(reloaded));
      assert.match(JSON.stringify(reloaded.events), /existing connections end after 5s at the latest/);
    });
    const worker = () => on(PROXY, `echo 'show info' | socat - UNIX:${SOCKET} | grep ^Pid:`);
    const before = await worker();
    const { stdout, stderr } = await withHeldConnections(join(folder, 'working'), async () => {
      for (let cycle = 0; cycle < CYCLES; cycle += 1) {
        // Text after the last block is allowed, and makes it a new file.
        writeFileSync(pemFile, `${pem().reveal()}cycle ${cycle}\n`, { mode: 0o600 });
        const few = ['haproxy_backend_hosts=all', 'haproxy_backend_group=proxies'].flatMap((text) => [
          '-e',
          text,
        ]);
        const changed = await change(...(cycle % 2 === 0 ? few : []));
        assert.equal(changed.code, 0, troubles(changed));
        const state = (await backends(PROXY))['hadoop003'];
        // A removed server stays until its connections end, but gets no new ones.
        if (cycle % 2 === 0) assert.ok(state === undefined || state === 'DRAIN', state);
        else assert.match(state ?? 'missing', /^UP/);
      }
      await new Promise((resolve) => setTimeout(resolve, 6000));
    });
    const report = JSON.parse(stdout) as Readonly<Record<string, number>>;
    assert.ok((report['confirmed'] ?? 0) > 100, stdout + stderr);
    assert.deepEqual([report['closed'], report['refused']], [0, 0], stdout);
    assert.equal(await worker(), before);
  }).timeout((CYCLES + 2) * 60_000);

  it('reports a failed reload, and succeeds after the cause is removed', async () => {
    const taken = await site(['--role', 'haproxy-build', ...options, '-e', 'haproxy_metrics_port=22']);
    assert.equal(taken.code, 2, troubles(taken));
    assert.match(troubles(taken), /still runs with the old one[\s\S]*cannot bind/);
    assert.equal(await on(PROXY, 'systemctl is-active haproxy'), 'active');
    const healed = await site(['--role', 'haproxy-build', ...options]);
    assert.equal(healed.code, 0, troubles(healed));
  });

  it('returns to the configuration without the options, and removes the key', async () => {
    const back = await site();
    assert.equal(back.code, 0, troubles(back));
    assert.equal(await filesOfProxy(), files);
    assert.doesNotMatch(files, /front\.pem/);
  });

  it('restarts no broker that is the last one for a proxy', async () => {
    const set = (state: string) =>
      on(
        PROXY,
        `for n in 2 3; do echo "set server rabbitmq_cluster/hadoop00$n state ${state}" | socat - UNIX:${SOCKET}; done`,
      );
    const before = await mainPids('rabbitmq-server', BROKERS);
    await set('drain');
    const refused = await play(join(packageRoot, 'playbooks', 'restart-rolling.ts'));
    await set('ready');
    assert.match(troubles(refused), /hadoop001 is the last broker that gets clients.*status\.ts/);
    assertRejected(refused);
    assert.deepEqual(await mainPids('rabbitmq-server', BROKERS), before);
  });

  it('changes the AMQP port and the PROXY protocol under load, and back when their variables go', async () => {
    const changed = {
      haproxy_proxy_protocol: true,
      haproxy_backend_port: 5680,
      rabbit_config_proxy_protocol: true,
      rabbit_config_listeners: ['5680'],
      rabbit_config_advanced: '[{rabbit, [{heartbeat, 33}]}].',
    };
    const settings = `rabbitmqctl -q eval '[application:get_env(rabbit, K, none) || K <- [proxy_protocol, heartbeat]].'`;
    const switched = async (args: readonly string[], expected: string) => {
      const done = await site(args);
      assert.equal(done.code, 0, troubles(done));
      assert.equal(await on('hadoop003', settings), expected);
      for (const proxy of PROXIES) assert.deepEqual(Object.values(await backends(proxy)), ['UP', 'UP', 'UP']);
    };
    await underLoad(async () => {
      await switched(['-e', JSON.stringify(changed)], '[true,33]');
      await switched([], '[false,60]');
    });
    assertUnchanged(await site());
  });

  it('rolls back and completes a change of the PROXY protocol', async () => {
    const changed = {
      haproxy_proxy_protocol: true,
      rabbit_config_proxy_protocol: true,
    };
    const args = ['-e', JSON.stringify(changed)];
    await underLoad(async () => {
      const failed = await site([...args, '-e', 'haproxy_front_bind=127.0.0.1']);
      assert.match(troubles(failed), /keeps its previous configuration of haproxy/);
      assert.match(tasksWith('changed', failed).join(), /take out hadoop003 behind the HAProxy/);
      for (const proxy of PROXIES) {
        assert.equal(await on(proxy, 'ls /var/lib/ts-play/rabbitmq/out'), 'server-hadoop001');
        // The restarted broker closes each handshake of the restored check. It gets no clients in any of these states.
        assert.match(Object.values(await backends(proxy)).join(), /^(DOWN|DRAIN|NOLB)[^,]*,UP,UP$/);
      }
      const done = await site(args);
      assert.equal(done.code, 0, troubles(done));
    });
    for (const proxy of PROXIES) assert.deepEqual(Object.values(await backends(proxy)), ['UP', 'UP', 'UP']);
    assertUnchanged(await site(args));
  });

  describe('with the first inventory', () => {
    before(async () => assert.equal((await site()).code, 0));
    describeOneSide();
    describeFailedSettings();
    describeDrain(true);
    describeProxyChanges();
  });

  describeClients();
  describeClientsWithTls();
});

/** Keeps clients connected to the first proxy during the work. @param file exists for that long */
async function withHeldConnections(file: string, work: () => Promise<void>): Promise<Ended> {
  writeFileSync(file, '');
  const script = new URL('./support/held-connections.ts', import.meta.url).pathname;
  const args = [process.execPath, script, '192.0.2.11', String(FRONT_PORT), String(CYCLES * 60), file];
  const working = tsPlay(['lab', 'enter', '--name', LAB, '--', ...args], {
    stdin: 'lab-admin-password',
    limit: (CYCLES + 1) * 60_000,
  });
  try {
    await until(() => on(PROXY, `ss -Htn state established sport = :${FRONT_PORT}`), Boolean, 60);
    await work();
  } finally {
    rmSync(file);
  }
  return working;
}

/** A playbook with only this task. */
const DRAIN = `import { defineParametricPlaybook } from 'ts-play';
import { serverState } from 'ts-play/roles/haproxy-build';

export default defineParametricPlaybook({
  name: 'drain',
  params: {
    type: 'object',
    additionalProperties: false,
    required: ['drain_state'],
    properties: {
      drain_state: { type: 'string', enum: ['ready', 'drain', 'maint'], description: 'What to do.' },
    },
  },
  make: ({ params }) => ({
    plays: [
      {
        name: 'drain',
        hosts: 'proxies',
        become: true,
        tasks: [serverState({ server: 'hadoop003', state: params.drain_state })],
      },
    ],
  }),
});
`;
