import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { packageRoot } from '../../lib/util/package.ts';
import { until } from '../support/polling.ts';
import {
  BROKERS,
  type ClusterStatus,
  fingerprint,
  freshLab,
  mainPids,
  PROXIES,
  rabbit,
} from './support/cluster.ts';
import { copyPackages } from './support/debian-packages.ts';
import { LAB, lab, on, type Played, play, SITE, site, tasksWith, troubles, tsPlay } from './support/lab.ts';
import { assertAsPredicted, assertRejected, assertUnchanged, changedTasks } from './support/outcomes.ts';

const [FIRST, , LAST] = BROKERS;
const COOKIE = 'sha256sum </var/lib/rabbitmq/.erlang.cookie';
const OLD = 'lab-admin-password';
const NEW = 'another-admin-password';
const ROTATED = ['-e', `rabbit_admin_password=${NEW}`];

/** The tasks for the changes that adopt.ts lists. */
const LISTED = /watchdog|SERVER_START_ARGS|\/etc\/hosts|needrestart|apt\.conf\.d|directory \/etc\/rabbitmq$/;

const only = (...roles: readonly string[]) => roles.flatMap((role) => ['--role', role]);
const JOINED = only('erlang-cookie', 'rabbit-join');
/**
 * The brokers that each proxy would use, from check mode. Nothing is built: other tests cover the proxies themselves.
 */
async function backendsToBe(): Promise<readonly string[]> {
  const played = await site(['--check', '--diff', ...only('haproxy-build')]);
  assert.equal(played.code, 0, troubles(played));
  assert.doesNotMatch(warnings(played), /backends|clients/);
  return PROXIES.map((proxy) => {
    const [config = ''] = played.events.flatMap((event) =>
      event.type === 'task' && event.host === proxy && event.task === 'file /etc/haproxy/haproxy.cfg'
        ? [JSON.stringify(event.diff)]
        : [],
    );
    return [...config.matchAll(/ server (\w+) /g)].map(([, name]) => name).join();
  });
}
/** No policy replicates the queues of this cluster. */
const UNREPLICATED = ['-e', '{"rabbit_status_accept": ["queues"]}'];
/** This lab has no virtual address, and no watchdog without the role rabbit-config. */
const status = (...more: readonly string[]) =>
  play(join(packageRoot, 'playbooks', 'status.ts'), [
    '-e',
    'rabbit_status_proxies=nobody',
    '-e',
    '{"rabbit_watchdog": false}',
    ...UNREPLICATED,
    ...more,
  ]);

const gateReasons = ({ events }: Played) =>
  events.flatMap((event) => (event.type === 'gate' ? event.reasons : [])).join('\n');
const warnings = ({ events }: Played) =>
  events.flatMap((event) => (event.type === 'warning' ? [event.text] : [])).join('\n');

describe('site.ts on existing brokers @full', function () {
  this.timeout('15m');

  before(async () => {
    await freshLab();
    // A durable queue with messages, and a user that belongs to an application.
    const api = (path: string, rest: string) =>
      `curl -sf -u guest:guest -H content-type:application/json ${rest} http://127.0.0.1:15672/api/${path}`;
    const message = {
      properties: { delivery_mode: 2 },
      routing_key: 'orders',
      payload: 'x',
      payload_encoding: 'string',
    };
    await on(
      LAST,
      `set -e
rabbitmq-plugins -q enable rabbitmq_management
printf '%s\\n' app-password | rabbitmqctl -q add_user app
i=0; until ${api('overview', '')} >/dev/null; do i=$((i + 1)); [ $i -lt 60 ]; sleep 1; done
${api('queues/%2F/orders', `-X PUT -d '{"durable":true}'`)}
for i in 1 2 3; do ${api('exchanges/%2F/amq.default/publish', `-d '${JSON.stringify(message)}'`)}; done`,
    );
    await until(messages, (count) => count === 3, 60);
  });
  after(() => lab('down'));

  async function messages(): Promise<number | undefined> {
    const queues = await rabbit<readonly { name: string; messages: number }[]>(
      LAST,
      'list_queues name messages',
    );
    return queues.find(({ name }) => name === 'orders')?.messages;
  }

  const runningNodes = async (host: string) =>
    [...(await rabbit<ClusterStatus>(host, 'cluster_status')).running_nodes]
      .sort()
      .map((node) => node.slice(7));

  const logsIn = async (host: string, password: string) =>
    (await on(host, `printf '%s' ${password} | rabbitmqctl -q authenticate_user admin 2>&1 || :`)).includes(
      'Success',
    );

  it('refuses two brokers with data, names both, and changes nothing', async () => {
    await on(FIRST, 'rabbitmqctl -q add_vhost billing');
    const before = await Promise.all(BROKERS.map(fingerprint));
    for (const args of [['--check'], []]) {
      const refused = await site(args);
      assert.equal(refused.code, 2, troubles(refused));
      const reasons = gateReasons(refused);
      assert.match(
        reasons,
        /hadoop001 \(a standalone node with 1 virtual host\) and hadoop003 \(.*1 queue, 1 user\)/,
      );
      assert.ok(
        reasons.indexOf('rabbit_seed: hadoop001') < reasons.indexOf('rabbit_allow_data_loss'),
        reasons,
      );
      assert.match(warnings(refused), /refused before its first change/);
    }
    const after = await Promise.all(BROKERS.map(fingerprint));
    BROKERS.forEach((host, i) => {
      assert.equal(after[i], before[i], host);
    });
    await on(FIRST, 'rabbitmqctl -q delete_vhost billing');
  });

  it('joins brokers without data to the one with data, as predicted, without loss', async () => {
    const predicted = await site(['--check', ...JOINED]);
    const built = await site(JOINED);
    assertAsPredicted(built, predicted);
    const cookie = await on(LAST, COOKIE);
    for (const host of BROKERS) {
      assert.equal(await on(host, COOKIE), cookie, host);
      assert.deepEqual(await runningNodes(host), [...BROKERS]);
    }
    assert.equal(await messages(), 3);
    assert.match(await on(FIRST, 'rabbitmqctl -q list_users'), /^app\t/m);
    assert.deepEqual(await backendsToBe(), [BROKERS.join(), BROKERS.join()]);
    const again = await site(JOINED);
    assertUnchanged(again);
    for (const [host, { roundTrips }] of Object.entries(again.recap.hosts)) {
      assert.ok(roundTrips <= 5, `${host}: ${roundTrips} round trips`);
    }
  });

  it('is healthy according to status.ts', async () => {
    const well = await status();
    assert.equal(well.code, 0, troubles(well));
  });

  it("keeps a backend that only ts-play can't reach", async () => {
    // The next tests need RabbitMQ's default for partitions, `ignore`, which still applies: rabbitmq.conf is unchanged.
    await lab('cut', LAST);
    assert.deepEqual(await backendsToBe(), [BROKERS.join(), BROKERS.join()]);
  });

  it('refuses a partitioned cluster, and status.ts ends with exit code 2', async () => {
    const apart = await until(
      () => runningNodes(FIRST),
      (nodes) => nodes.length === 2,
      120,
    );
    assert.deepEqual(apart, ['hadoop001', 'hadoop002']);
    await lab('heal', LAST);
    const partitions = () => on(LAST, "rabbitmqctl -q eval 'rabbit_node_monitor:partitions().'");
    await until(partitions, (text) => text !== '[]', 60);
    const before = await Promise.all(BROKERS.map((host) => logsIn(host, OLD)));
    assert.deepEqual(before, [true, true, true]);

    const refused = await site([...JOINED, ...ROTATED]);
    assertRejected(refused);
    const [, host = '', mend = ''] =
      /as root on (\w+): (systemctl restart [\w-]+)/.exec(gateReasons(refused)) ?? [];
    assert.equal(host, LAST, gateReasons(refused));

    const ill = await status();
    assert.equal(ill.code, 2);
    assert.ok(ill.events.some((event) => event.type === 'report' && event.text.includes('PROBLEM')));
    await on(host, mend);
  });

  it('succeeds after the suggested command, and sets the password on every member', async () => {
    const played = await site([...JOINED, ...ROTATED]);
    assert.equal(played.code, 0, troubles(played));
    assert.deepEqual(tasksWith('changed', played), [
      'hadoop001 | rabbit-join | broker user admin present',
      'hadoop002 | rabbit-join | record of the password of admin',
      'hadoop003 | rabbit-join | record of the password of admin',
    ]);
    assert.ok(played.events.some((event) => event.type === 'gate' && event.moment === 'after'));
    assert.deepEqual(await Promise.all(BROKERS.map((host) => logsIn(host, NEW))), [true, true, true]);
    assert.equal((await status(...ROTATED)).code, 0);
    assert.equal(await messages(), 3);
  });

  it('gets only the changes that adopt.ts lists, and the HAProxy and Keepalived of others get none', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'ts-play-adopt-'));
    await installPackages();
    const working = join(folder, 'working');
    writeFileSync(working, '');
    const script = new URL('./support/held-connections.ts', import.meta.url).pathname;
    // Not through the virtual address: Keepalived on a busy machine can move it for a moment.
    const client = [process.execPath, script, '192.0.2.11', '5680', '240', working];
    const state = async () => ({
      pids: await mainPids('haproxy keepalived', PROXIES),
      addresses: await Promise.all(PROXIES.map((host) => on(host, 'ip -o -4 addr show to 192.0.2.222'))),
    });
    // The lower priority can get the address first.
    const before = await until(state, ({ addresses: [one, two] }) => one !== '' && two === '', 30);
    const connections = tsPlay(['lab', 'enter', '--name', LAB, '--', ...client], { stdin: NEW });

    // Without that inventory, site.ts would replace their configuration.
    const refused = await site(ROTATED);
    assertRejected(refused);
    for (const path of ['/etc/haproxy/haproxy.cfg', '/etc/keepalived/keepalived.conf'])
      assert.match(gateReasons(refused), new RegExp(`${path} on hadoop001.* was not written`));

    const connection = ['-e', 'ansible_connection=lab', '-e', `lab_name=${LAB}`];
    const adopt = join(packageRoot, 'playbooks', 'adopt.ts');
    const { code, stdout, stderr } = await tsPlay([adopt, '-i', BROKERS.join(), ...connection]);
    assert.equal(code, 0, stderr);
    const inventory = join(folder, 'inventory.yml');
    writeFileSync(inventory, stdout.replace(/(rabbit_admin_password:) /, `$1 ${NEW} `));
    assert.match(stdout, /the watchdog is installed without a restart/);
    const brokers = await mainPids('rabbitmq-server', BROKERS);
    const changed = changedTasks(await play(SITE, connection, { inventory }));
    assert.deepEqual(
      changed.filter((task) => !LISTED.test(task)),
      [],
    );
    assert.deepEqual(await mainPids('rabbitmq-server', BROKERS), brokers);
    assertUnchanged(await play(SITE, connection, { inventory }));
    const seen = await play(join(packageRoot, 'playbooks', 'status.ts'), [...connection, ...UNREPLICATED], {
      inventory,
    });
    assert.equal(seen.code, 0, troubles(seen));
    assert.match(JSON.stringify(seen.events), /mq\/one UP, mq\/two UP, mq\/three UP/);
    assert.match(JSON.stringify(seen.events), /192\.0\.2\.222 on hadoop001/);

    assert.deepEqual(await state(), before);
    rmSync(working);
    const ended = await connections;
    const report = JSON.parse(ended.stdout) as Readonly<Record<string, number>>;
    assert.ok((report['confirmed'] ?? 0) > 100, ended.stdout + ended.stderr);
    assert.equal(report['closed'], 0, ended.stdout);
    rmSync(folder, { recursive: true });
  });

  /** HAProxy and Keepalived from Debian's packages, configured by hand. */
  async function installPackages(): Promise<void> {
    await copyPackages(PROXIES, ['haproxy', 'keepalived']);
    const install = readFileSync(join(packageRoot, 'spec/hosts/by-hand/packages.sh'), 'utf8');
    await Promise.all(PROXIES.map((host) => on(host, install)));
  }
});
