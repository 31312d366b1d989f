import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { packageRoot } from '../../../lib/util/package.ts';
import { SERVICES, type Service } from '../../../roles/domain/haproxy/names.ts';
import { until } from '../../support/polling.ts';
import { install } from '../migration/applications/application.ts';
import { mqtt } from '../migration/applications/mqtt.ts';
import { stomp } from '../migration/applications/stomp.ts';
import { BROKERS, mainPids, STATS_CURL, STATS_PORT, VIP } from '../support/cluster.ts';
import { addSpare, setInventory } from '../support/init-cluster.ts';
import { command, on, type Played, play, site, troubles } from '../support/lab.ts';
import { assertUnchanged } from '../support/outcomes.ts';
import { erlang } from '../support/sabotages.ts';
import { inLab, setWithTls } from './support.ts';

const PROXY = 'hadoop001';
const SPARE = 'hadoop004';
const PASSWORD = 'lab-admin-password';
/** Without and with TLS. */
const PORTS = {
  mqtt: [1884, 8883],
  stomp: [61615, 61614],
  stream: [5553, 5551],
  management: [15673, 15671],
} as const;
const STREAM_CLIENT = 'rabbitmq-stream-js-client@1.0.0';

/** The state of each server for another protocol, as in `mqtt hadoop001 UP`. */
async function servers(): Promise<readonly string[]> {
  const csv = await on(PROXY, `${STATS_CURL} -s 'http://127.0.0.1:${STATS_PORT}/stats;csv'`);
  const rows = csv.matchAll(/^rabbitmq_cluster-(\w+),(hadoop\d+),(?:[^,]*,){15}([^,]*)/gm);
  return [...rows].map((row) => row.slice(1).join(' '));
}

async function allAreUp(hosts: readonly string[]): Promise<void> {
  const wanted = SERVICES.flatMap((service) => hosts.map((host) => `${service} ${host} UP`));
  await until(servers, (now) => now.join() === wanted.join(), 60);
}

const workers = () => on(PROXY, 'pgrep -nx haproxy');
const config = () => on(PROXY, 'cat /etc/haproxy/haproxy.cfg');

/** Adds tests of MQTT, STOMP, streams and the management page behind the virtual IP, for a lab on which site.ts has built the cluster. */
export function describeProtocols(): void {
  describe('other protocols behind the virtual IP', () => {
    let [folder, ca, original] = ['', '', ''];

    before(async () => {
      folder = mkdtempSync(join(tmpdir(), 'ts-play-fronts-'));
      const vars = SERVICES.flatMap((service) => [
        [`haproxy_${service}_port`, PORTS[service][0]],
        [`haproxy_${service}_tls_port`, PORTS[service][1]],
      ]);
      ca = await setWithTls(folder, Object.fromEntries(vars));
      await install([mqtt, stomp]);
      const { code, stderr } = await command([
        'npm',
        'install',
        '--no-audit',
        '--ignore-scripts',
        '--prefix',
        folder,
        STREAM_CLIENT,
      ]);
      assert.equal(code, 0, stderr);
      original = await config();
    });
    after(() => rmSync(folder, { recursive: true, force: true }));

    async function succeeds(playbook: string, ...args: readonly string[]): Promise<Played> {
      const played = await play(join(packageRoot, 'playbooks', playbook), args);
      assert.equal(played.code, 0, troubles(played));
      return played;
    }

    /** What a real client gets back through the virtual IP. */
    async function answerOf(service: Service, tls: boolean): Promise<string> {
      const [port, trusted] = [String(PORTS[service][tls ? 1 : 0]), tls ? [ca] : []];
      const python = [
        '/usr/bin/python3',
        '-B',
        join(packageRoot, 'spec/hosts/fronts/round_trip.py'),
        service,
      ];
      const node = [process.execPath, new URL('./stream-client.ts', import.meta.url).pathname, folder];
      const [argv, stdin] =
        service === 'management'
          ? [
              [
                'curl',
                '-sS',
                '-K',
                '-',
                '--cacert',
                ca,
                `${tls ? 'https' : 'http'}://${VIP}:${port}/api/whoami`,
              ],
              `user = "admin:${PASSWORD}"`,
            ]
          : [[...(service === 'stream' ? node : python), VIP, port, ...trusted], PASSWORD];
      const { code, stdout, stderr } = await inLab(['timeout', '120', ...argv], { stdin });
      assert.equal(code, 0, stdout + stderr);
      return stdout.trim();
    }

    it('get their plugins and ports without a restart, and need no second change', async () => {
      const pids = await mainPids('rabbitmq-server', BROKERS);
      await succeeds('site.ts');
      await allAreUp(BROKERS);
      assert.deepEqual(await mainPids('rabbitmq-server', BROKERS), pids);
      assertUnchanged(await succeeds('site.ts'));
    });

    for (const service of SERVICES)
      it(`serve a client of ${service}, with and without TLS`, async () => {
        const wanted = new RegExp(service === 'management' ? '"name":"admin"' : `^${service}$`);
        for (const tls of [false, true]) assert.match(await answerOf(service, tls), wanted);
      });

    it('follow scale-out.ts and scale-in.ts without a reload', async () => {
      await addSpare(SPARE);
      const before = await workers();
      await succeeds('scale-out.ts', '--node', SPARE);
      await allAreUp([...BROKERS, SPARE]);
      await succeeds('scale-in.ts', '--node', SPARE);
      await allAreUp(BROKERS);
      assert.equal(await workers(), before);
      assert.doesNotMatch(
        await on(PROXY, erlang('catch ra:members({mqtt_node, node()})')),
        new RegExp(SPARE),
      );
      for (const _ of BROKERS) assert.equal(await answerOf('mqtt', false), 'mqtt');
    });

    it('are drained while their broker restarts', async () => {
      const count =
        "journalctl -u haproxy -o cat | grep -E '^.{0,20}Server rabbitmq_cluster-.*/hadoop003 enters drain' || :";
      const before = await on(PROXY, count);
      await succeeds('restart-rolling.ts', '--limit', 'hadoop003');
      const lines = (await on(PROXY, count)).slice(before.length);
      assert.deepEqual(
        SERVICES.filter((service) => lines.includes(`-${service}/`)),
        SERVICES,
      );
      await allAreUp(BROKERS);
    });

    it('go with their variables', async () => {
      await setInventory('{}');
      const played = await site();
      assert.equal(played.code, 0, troubles(played));
      assert.equal(await config(), original);
      for (const host of BROKERS)
        assert.doesNotMatch(await on(host, 'ss -Hltn'), /:(188[34]|6161[35]|555[23]|15673) /);
    });
  });
}
