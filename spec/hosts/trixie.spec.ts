import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { lines, sh } from '../../lib/index.ts';
import { isOfParking } from '../../roles/domain/rabbitmq/dead-letters/names.ts';
import { defineDiskMembers } from '../../roles/domain/rabbitmq/node/data-folder.ts';
import { findBroker } from '../../roles/domain/rabbitmq/node/process.ts';
import { until } from '../support/polling.ts';
import { ADMIN_CURL, BROKERS, type ClusterStatus, declared, rabbit, vipHolders } from './support/cluster.ts';
import { INVENTORY, LAB, lab, on, type Played, run, SITE, site, tasksWith, troubles } from './support/lab.ts';
import { assertServesClient, underLoad } from './support/load/load.ts';
import { assertAsPredicted, assertUnchanged, changedTasks } from './support/outcomes.ts';

interface QueueInfo {
  readonly name: string;
  readonly type: string;
  readonly members: readonly string[];
}

const POLICY = 'hadoop001 | ha-policy | policy ha-all on /';
const QUEUE_TYPE = 'hadoop001 | ha-policy | default queue type quorum on /';
const MEMBERS = 'hadoop001 | ha-policy | quorum queues and streams have their members';
const DEFINITION = {
  'queue-leader-locator': 'balanced',
  'target-group-size': 3,
  'delivery-limit': 20,
  'dead-letter-exchange': 'ts-play.dead-letters',
  'dead-letter-strategy': 'at-least-once',
  overflow: 'reject-publish',
};

describe('site.ts on RabbitMQ 4.0 with the same inventory @full', function () {
  this.timeout('25m');

  const folder = mkdtempSync(join(tmpdir(), 'ts-play-trixie-'));
  before(async () => {
    await lab('down');
    await lab('up', '--hosts', '3', '--image', 'trixie');
    await Promise.all(BROKERS.map((host) => on(host, 'timeout 120 systemctl is-system-running --wait')));
  });
  after(async () => {
    rmSync(folder, { recursive: true, force: true });
    await lab('down');
  });

  it('makes exactly the changes of a plan, and sets up quorum queues', async () => {
    assert.match(await on('hadoop001', 'rabbitmqctl -q version'), /^4\.0\./m);
    const file = join(folder, 'plan.json');
    const predicted = await run(['plan', SITE, '-i', INVENTORY, '-e', `lab_name=${LAB}`, '-o', file]);
    assert.equal(predicted.code, 0, troubles(predicted));
    const first = await run(['apply', file]);
    assert.equal(first.code, 0, troubles(first));
    assert.deepEqual(tasksWith('unknown', predicted), []);
    assertAsPredicted(first, predicted);
    assert.deepEqual(await policies(), [['ha-all', 'quorum_queues', DEFINITION]]);
    assert.equal(await defaultQueueType(), 'quorum');
    const { running_nodes, ram_nodes } = await rabbit<ClusterStatus>('hadoop003', 'cluster_status');
    assert.equal(running_nodes.length, 3);
    assert.deepEqual(ram_nodes, ['rabbit@hadoop002']);
  });

  it('creates quorum queues with a member on every node for clients that set no type', async () => {
    assert.equal((await vipHolders()).length, 1);
    await assertServesClient({ startWithin: 4 });
    const declared = (await queues()).find(({ name }) => name === 'e2e.client');
    assert.equal(declared?.type, 'quorum');
    assert.deepEqual(
      [...(declared?.members ?? [])].sort(),
      BROKERS.map((host) => `rabbit@${host}`),
    );
  });

  it('changes nothing in the second run, and reports no problem with the queue', async () => {
    const second = await site();
    assertUnchanged(second);
    assert.deepEqual(reports(second), []);
  });

  it('repairs policy and default queue type after manual changes', async () => {
    await on('hadoop002', `rabbitmqctl -q set_policy ha-all '^x' '{"max-length":5}' --apply-to queues`);
    await on('hadoop003', 'rabbitmqctl -q update_vhost_metadata / --default-queue-type classic');
    const check = await site(['--check']);
    assert.deepEqual(changedTasks(check), [QUEUE_TYPE, POLICY]);
    assert.equal(await defaultQueueType(), 'classic', 'check mode has left it alone');
    const repair = await site();
    assert.deepEqual(changedTasks(repair), [QUEUE_TYPE, POLICY]);
    assert.deepEqual(await policies(), [['ha-all', 'quorum_queues', DEFINITION]]);
    assert.equal(await defaultQueueType(), 'quorum');
  });

  it('keeps the default queue type while clients need it for their queues, and sets it afterwards', async () => {
    const NEW_TYPE = 'rabbitmqctl -q update_vhost_metadata / --default-queue-type';
    await on('hadoop001', `${NEW_TYPE} classic`);
    assert.deepEqual(await declared('192.0.2.12', ['app.orders', 'app.mails']), ['ok', 'ok']);
    await on('hadoop001', `${NEW_TYPE} quorum`);
    const [refused = ''] = await declared('192.0.2.12', ['app.orders']);
    assert.match(refused, /406.*inequivalent arg 'x-queue-type'/, 'this is what must not happen');
    await on('hadoop001', `${NEW_TYPE} classic`);
    const kept = /virtual host \/ stays classic.*2 durable classic queues \("app\.mails", "app\.orders"\)/;
    for (const args of [['--check'], []]) {
      const played = await site(['--role', 'ha-policy', ...args]);
      assertUnchanged(played);
      assert.match(warnings(played).join('|'), kept);
    }
    assert.equal(await defaultQueueType(), 'classic');
    assert.deepEqual(await declared('192.0.2.13', ['app.orders', 'app.mails']), ['ok', 'ok']);
    await on('hadoop001', 'for q in app.orders app.mails; do rabbitmqctl -q delete_queue $q; done');
    const later = await site(['--role', 'ha-policy']);
    assert.deepEqual([changedTasks(later), warnings(later)], [[QUEUE_TYPE], []], troubles(later));
    assert.equal(await defaultQueueType(), 'quorum');
  });

  it('adds the missing members of queues, and lists the queues that no policy can replicate', async () => {
    await declare('old', { durable: true, arguments: { 'x-queue-type': 'classic' } });
    await declare('passing', { durable: false });
    await declare('small', {
      durable: true,
      arguments: { 'x-queue-type': 'quorum', 'x-quorum-initial-group-size': 1 },
    });
    await declare('amq-like.but-fine', { durable: true });
    const predicted = await site(['--role', 'ha-policy', '--check']);
    const played = await site(['--role', 'ha-policy']);
    assert.deepEqual(changedTasks(played), [MEMBERS]);
    assert.deepEqual(changedTasks(predicted), [MEMBERS]);
    assert.equal((await queues()).find(({ name }) => name === 'small')?.members.length, 3);
    const [text = '', ...more] = reports(played);
    assert.deepEqual(more, []);
    assert.deepEqual(
      text.split('\n').map((line) => line.split(';')[0]),
      ['old: a classic queue, which cannot become a quorum queue', 'passing: a classic queue, not durable'],
    );
  });

  it('gives a broker that lost its disk its queue members again in the run in which it joins', async () => {
    await on('hadoop003', 'systemctl stop rabbitmq-server && rm -rf /var/lib/rabbitmq/mnesia');
    assert.ok(changedTasks(await site(['--check'])).includes(MEMBERS));
    const played = await site();
    assert.ok(changedTasks(played).includes(MEMBERS));
    assert.equal((await queues()).find(({ name }) => name === 'small')?.members.length, 3);
  });

  it("reads the members of a stopped Khepri cluster from a node's log, segment or snapshot", async () => {
    // Data folders of RabbitMQ 4.3.6, without other entries than changes of the membership.
    const recorded = readFileSync('spec/roles/domain/rabbitmq/membership/khepri-4.3.6.tar.gz');
    await on(
      'hadoop001',
      `mkdir /srv/khepri; cd /srv/khepri; echo ${recorded.toString('base64')} | base64 -d | tar xz; chmod -R a+rX .`,
    );
    const read = (folder: string, node: string) =>
      on(
        'hadoop001',
        lines(
          findBroker,
          sh`node=${node} d=${`/srv/khepri/${folder}/${node}`} flags=${`/srv/khepri/${folder}/${node}-feature_flags`}`,
          defineDiskMembers,
          sh`disk_members`,
        ).reveal(),
      );
    const [one, two, three] = BROKERS.map((host) => `rabbit@${host}`);
    const all = `[${one},${two},${three}]`;
    assert.equal((await read('log', 'rabbit@hadoop001')).trim(), `{${all},${all},{1,56}}`);
    assert.equal((await read('segment', 'rabbit@hadoop003')).trim(), `{${all},${all},{1,56}}`);
    const later = `[${two},${three}]`;
    assert.equal((await read('snapshot', 'rabbit@hadoop003')).trim(), `{${later},${later},{2,200}}`);
  });

  it('refuses policy keys for mirrors before it changes anything', async () => {
    const raw = '{"ha_policy_definition": {"ha-promote-on-shutdown": "always"}, "ha_policy_name": "other"}';
    const played = await site(['--role', 'ha-policy', '-e', raw]);
    assert.equal(played.code, 2);
    assert.match(troubles(played), /RabbitMQ 4\.0\.\d+ has no mirrored queues/);
    assert.deepEqual(await policies(), [['ha-all', 'quorum_queues', DEFINITION]]);
  });

  it('loses no message when a broker loses power under load', async () => {
    // With the standard failover, the other brokers wait a minute for a silent node.
    await underLoad(() => lab('kill', 'hadoop003'), { maxWait: 120 });
    await lab('start', 'hadoop003');
    await until(
      () => rabbit<ClusterStatus>('hadoop001', 'cluster_status'),
      (status) => status.running_nodes.length === 3,
      120,
    );
  });
});

/** Name, apply-to and definition of every policy but those of the parking queue, from the broker. */
async function policies(): Promise<readonly unknown[]> {
  const listed = await rabbit<readonly Record<string, unknown>[]>('hadoop003', 'list_policies');
  return listed
    .filter(({ name }) => !isOfParking(name))
    .map((policy) => [policy.name, policy['apply-to'], JSON.parse(String(policy.definition))]);
}

async function defaultQueueType(): Promise<unknown> {
  const [vhost] = await rabbit<readonly Record<string, unknown>[]>(
    'hadoop003',
    'list_vhosts name default_queue_type',
  );
  return vhost?.['default_queue_type'];
}

/** RabbitMQ 4.0 lists a new member twice if the queue's tick has recorded it first. The next tick repairs that. */
function queues(): Promise<readonly QueueInfo[]> {
  return until(
    async () =>
      (await rabbit<readonly QueueInfo[]>('hadoop002', 'list_queues name type members')).filter(
        ({ name }) => !isOfParking(name),
      ),
    (all) => all.every(({ type, members }) => type !== 'quorum' || new Set(members).size === members.length),
    30,
  );
}

/** Declares a queue through the HTTP API of the broker. */
async function declare(name: string, queue: object): Promise<void> {
  const url = `http://192.0.2.11:15672/api/queues/%2f/${name}`;
  await on(
    'hadoop001',
    `${ADMIN_CURL} -fsS -H 'content-type: application/json' -X PUT '${url}' -d '${JSON.stringify(queue)}'`,
  );
}

function warnings({ events }: Played): readonly string[] {
  return events.flatMap((event) => (event.type === 'warning' ? [event.text] : []));
}

/** The text of the reports of the role. */
function reports({ events }: Played): readonly string[] {
  return events.flatMap((event) =>
    event.type === 'report' && event.role === 'ha-policy' ? [event.text] : [],
  );
}
