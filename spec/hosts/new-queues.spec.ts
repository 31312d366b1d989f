import assert from 'node:assert/strict';
import { rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { packageRoot } from '../../lib/util/package.ts';
import { until } from '../support/polling.ts';
import { playbooksOn, reports } from './migration/support/playbooks.ts';
import { LAB, lab, on, tsPlay } from './support/lab.ts';
import { assertUnchanged } from './support/outcomes.ts';

const PROFILE = join(packageRoot, 'spec/hosts/redundancy/profile.yml');
const CLIENT = new URL('./redundancy/client.ts', import.meta.url).pathname;
const INVENTORY = join(tmpdir(), `ts-play-new-queues-${process.pid}.yml`);
const PASSWORD = 'queues-password';
const FIRST = 'hadoop001';

const { run, succeeds } = playbooksOn(INVENTORY);
const entries = (...numbers: readonly number[]) =>
  numbers.map((n) => `\n    hadoop00${n}: { ansible_host: 192.0.2.1${n} }`).join('');
const api = (path: string, options = '') =>
  on(FIRST, `curl -sf -u admin:${PASSWORD} ${options} http://192.0.2.11:15672/api/${path}`);
const notes = async (...args: readonly string[]) =>
  reports(await run('status', ...args)).replaceAll(/\s+/g, ' ');

async function boot(): Promise<void> {
  const options = ['--name', LAB, '--hosts', '5', '--image', 'trixie', '--profile', PROFILE];
  const { code, stderr } = await tsPlay(['lab', 'up', ...options]);
  assert.equal(code, 0, stderr);
}

/** Declares the queues NAME.quorum and NAME.stream, and publishes to them with confirms. */
async function publish(broker: number, ...names: readonly string[]): Promise<void> {
  const client = [process.execPath, CLIENT, `amqp://admin:${PASSWORD}@192.0.2.1${broker}`, ...names];
  await until(
    () => tsPlay(['lab', 'enter', '--name', LAB, '--', ...client]),
    ({ code }) => code === 0,
    90,
    ({ stdout, stderr }) => stdout + stderr,
  );
}

async function membersOf(queue: string): Promise<number> {
  const found = await on(
    FIRST,
    `rabbitmqctl -q eval '{ok, Q} = rabbit_amqqueue:lookup({resource, <<"/">>, queue, <<"${queue}">>}),
length(maps:get(nodes, amqqueue:get_type_state(Q), [classic])).'`,
  );
  return Number(found);
}

/** Connects as an MQTT 3.1.1 device. With a persistent session, it subscribes with QoS 1. */
function connectDevice(isClean: boolean): Promise<string> {
  const text = (value: string) => [0, value.length, ...Buffer.from(value)];
  const packet = (type: number, body: readonly number[]) =>
    Buffer.from([type, body.length, ...body]).toString('base64');
  const flags = isClean ? 0xc2 : 0xc0;
  const connect = packet(0x10, [
    ...text('MQTT'),
    4,
    flags,
    0,
    60,
    ...['device', 'admin', PASSWORD].flatMap(text),
  ]);
  const subscribe = isClean ? '' : packet(0x82, [0, 1, ...text('topic'), 1]);
  return on(
    FIRST,
    `bash -c 'exec 3<>/dev/tcp/192.0.2.11/1883; echo ${connect} | base64 -d >&3; head -c 4 <&3
echo ${subscribe} | base64 -d >&3; head -c ${isClean ? 0 : 5} <&3' | od -An -tx1`,
  );
}

describe('queues that clients declare on RabbitMQ 4.0 @full', function () {
  this.timeout('20m');
  this.bail(true);

  before(async () => {
    writeFileSync(
      INVENTORY,
      `all:
  vars:
    ansible_connection: lab
    ansible_user: root
    rabbit_admin_password: ${PASSWORD}
    rabbit_plugins: [rabbitmq_management, rabbitmq_mqtt]
    ha_policy_delivery_limit: -1
brokers:
  hosts:${entries(1, 2, 3, 4)}
proxies: { hosts: {} }
spares:
  hosts:${entries(5)}
`,
    );
    await lab('down');
    await boot();
    await succeeds('site');
  });
  after(async () => {
    rmSync(INVENTORY);
    await lab('down');
  });

  it('expire without a delivery limit, unless their own policy has the value -1, which status.ts names', async () => {
    const body = JSON.stringify({
      durable: true,
      arguments: { 'x-queue-type': 'quorum', 'x-expires': 60_000 },
    });
    const exists = async () => (await api('queues?columns=name')).includes('expiring');
    const own = JSON.stringify({ pattern: '^expiring$', definition: { 'delivery-limit': -1 } });
    await api('policies/%2F/own', `-X PUT -H content-type:application/json -d '${own}'`);
    await api('queues/%2F/expiring', `-X PUT -H content-type:application/json -d '${body}'`);
    await succeeds('site', '--role', 'ha-policy');
    await sleep(75_000);
    assert.ok(await exists());
    assert.match(await notes(), /never expire[^;]*expiring; set \d+ instead of -1/);
    await api('policies/%2F/own', '-X DELETE');
    await succeeds('site', '--role', 'ha-policy');
    await until(exists, (is) => !is, 120);
    await publish(1, 'old');
    assert.doesNotMatch(await notes(), /never expire|drop a message/);
  });

  it('get five members after a scale-out without a restart, and status.ts names an older stream', async () => {
    const pid = () => on(FIRST, 'systemctl show -p MainPID rabbitmq-server');
    const before = await pid();
    assert.equal(await membersOf('old.quorum'), 3);
    await succeeds('scale-out', '--node', 'hadoop005');
    await publish(1, 'a');
    await publish(5, 'b');
    assert.deepEqual([await membersOf('a.quorum'), await membersOf('b.quorum'), await pid()], [5, 5, before]);
    assertUnchanged(await succeeds('site'));
    const note =
      /streams with fewer than the 5 replicas [^;]*: old\.stream;.*? with: (.*?) VHOST STREAM NODE/;
    const command = note.exec(await notes())?.[1];
    assert.ok(command);
    await on(FIRST, `${command} / old.stream rabbit@hadoop005`);
    assert.doesNotMatch(await notes(), /streams with fewer/);
  });

  it('survive a power cut of two brokers, which then declare five members again', async () => {
    await publish(4, 'c');
    await Promise.all([lab('kill', 'hadoop004'), lab('kill', 'hadoop005')]);
    await publish(1, 'a', 'b', 'c');
    await boot();
    await until(
      () => run('status'),
      ({ code }) => code === 0,
      240,
    );
    await publish(4, 'd');
    assert.equal(await membersOf('d.quorum'), 5);
  });

  it('get three members after a scale-in', async () => {
    await succeeds('scale-in', '--node', 'hadoop005');
    await publish(1, 'e');
    assert.equal(await membersOf('e.quorum'), 3);
    assert.doesNotMatch(await on(FIRST, 'cat /etc/rabbitmq/rabbitmq-env.conf'), /quorum_cluster_size/);
  });

  it('are replicated for an MQTT session, after the steps that status.ts names', async () => {
    const queue = 'mqtt-subscription-deviceqos1';
    await connectDevice(false);
    assert.match(await notes(), /MQTT sessions have only one copy.*rabbit_config_mqtt_queue_type: quorum/);
    await succeeds('site', '-e', 'rabbit_config_mqtt_queue_type=quorum');
    assert.match(await connectDevice(false), /90 03 00 01 01$/, 'the existing session still subscribes');
    await connectDevice(true);
    await connectDevice(false);
    assert.equal(await membersOf(queue), 3);
    assert.doesNotMatch(await notes(), /mqtt-subscription/);
  });
});
