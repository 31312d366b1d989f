import assert from 'node:assert/strict';
import { rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { labPaths } from '../../lib/connection/lab/paths.ts';
import { packageRoot } from '../../lib/util/package.ts';
import type { Status } from '../../roles/rabbit-status/status.ts';
import { until } from '../support/polling.ts';
import { playbooksOn, reports } from './migration/support/playbooks.ts';
import { BROKERS } from './support/cluster.ts';
import { LAB, lab, on, troubles, tsPlay } from './support/lab.ts';

const REPLACEMENTS = Number(process.env.TS_PLAY_REPLACEMENTS ?? 1);
const PROFILE = join(packageRoot, 'spec/hosts/redundancy/profile.yml');
const CLIENT = new URL('./redundancy/client.ts', import.meta.url).pathname;
const INVENTORY = join(tmpdir(), `ts-play-redundancy-${process.pid}.yml`);
const PASSWORD = 'redundancy-password';

const { run, succeeds } = playbooksOn(INVENTORY);
const addressOf = (host: string): string => `192.0.2.1${host.at(-1)}`;
const entryOf = (host: string): string => `\n    ${host}: { ansible_host: ${addressOf(host)} }`;

async function boot(hosts: number): Promise<void> {
  const options = ['--name', LAB, '--hosts', String(hosts), '--image', 'forky', '--profile', PROFILE];
  const { code, stderr } = await tsPlay(['lab', 'up', ...options]);
  assert.equal(code, 0, stderr);
}

let attempts = 0;

/** Publishes to an existing and a new quorum queue and stream. Like a real client, it retries during an election. */
async function assertServes(host: string, when: string): Promise<void> {
  const client = [process.execPath, CLIENT, `amqp://admin:${PASSWORD}@${addressOf(host)}`];
  const publish = () => tsPlay(['lab', 'enter', '--name', LAB, '--', ...client, 'first', `new${attempts++}`]);
  await until(
    publish,
    ({ code }) => code === 0,
    90,
    ({ stdout, stderr }) => `${when}:\n${stdout}${stderr}`,
  );
}

/** Requires a healthy status, and cuts off each host in turn. */
async function assertRedundant(): Promise<void> {
  const { events } = await succeeds('status');
  const [status] = events.flatMap((event) => (event.type === 'report' ? (event.data as Status) : []));
  assert.ok(status);
  const hosts = status.losses.map(({ host }) => host);
  for (const host of hosts) {
    const other = hosts.find((each) => each !== host) ?? '';
    await lab('cut', host);
    await on(
      other,
      `timeout 90 sh -c 'while rabbitmqctl -q eval "nodes()." | grep -q ${host}; do sleep 1; done'`,
    );
    await assertServes(other, `without ${host}`);
    await lab('heal', host);
    // The new queues were declared without that host, and may lack a replica on it.
    await on(
      other,
      `rabbitmqctl -q eval '[rabbit_amqqueue:delete(Q, false, false, <<>>) || Q <- rabbit_amqqueue:list(), {_, _, _, <<"new", _/binary>>} <- [amqqueue:get_name(Q)]].'`,
    );
    await until(
      () => run('status'),
      ({ code }) => code === 0,
      180,
      (status) => `after the return of ${host}: ${troubles(status)}`,
    );
  }
}

describe('a cluster on RabbitMQ 4.3 that status.ts calls healthy @full', function () {
  this.timeout('20m');
  this.bail(true);

  before(async () => {
    writeFileSync(
      INVENTORY,
      `all:
  vars: { ansible_connection: lab, ansible_user: root, rabbit_failover: fast, rabbit_admin_password: ${PASSWORD} }
brokers:
  hosts:${BROKERS.map(entryOf).join('')}
proxies: { hosts: {} }
spares:
  hosts:${entryOf('hadoop004')}
`,
    );
    await lab('down');
    await boot(3);
    await succeeds('site');
    await assertServes('hadoop001', 'on the new cluster');
  });
  after(async () => {
    rmSync(INVENTORY);
    await lab('down');
  });

  it('has all members of its Raft groups, which site.ts restores', async () => {
    await on(
      'hadoop002',
      `rabbitmqctl -q eval 'ok = ra:force_delete_server(coordination, {rabbit_stream_coordinator, node()}),
ok = ra:stop_server(quorum_queues, {list_to_atom("%2F_first.quorum"), node()}).'`,
    );
    assert.match(
      reports(await run('status')),
      /^PROBLEM +the stream coordinator has no running member on rabbit@hadoop002/m,
    );
    await succeeds('site');
    await succeeds('status');
  });

  for (let round = 1; round <= REPLACEMENTS; round += 1)
    it(`survives the loss of each host after replacement ${round}`, async () => {
      const [drained = '', dead = ''] = [round - 1, round].map((index) => BROKERS[index % BROKERS.length]);
      // Only a Khepri leader of a later term takes the new node for the old member.
      await on(drained, 'rabbitmq-upgrade drain && rabbitmq-upgrade revive');
      await lab('kill', dead);
      rmSync(dirname(labPaths(LAB).host(dead).upper), { recursive: true });
      await boot(3);
      await succeeds('site');
      await assertRedundant();
    });

  it('survives the loss of each host after a scale-out', async () => {
    await boot(4);
    await succeeds('scale-out', '--node', 'hadoop004');
    await assertRedundant();
  });

  it('survives the loss of each host after a scale-in', async () => {
    await succeeds('scale-in', '--node', 'hadoop001');
    await assertRedundant();
  });
});
