import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parse, stringify } from 'yaml';
import { packageRoot } from '../../../lib/util/package.ts';
import { leftOut } from '../../support/left-out.ts';
import { backends, FRONT_PORT, PROXIES, VIP } from '../support/cluster.ts';
import { reportFigure } from '../support/figures.ts';
import { INVENTORY, LAB, lab, on, type Played, play, troubles, tsPlay } from '../support/lab.ts';
import { assertRejected, assertUnchanged, changedTasks } from '../support/outcomes.ts';
import { buildEstate, ESTATE_PLUGIN, removeEstate, untouchedEstate, useEstate } from './support/estate.ts';
import { FAULTS } from './support/faults.ts';
import { killedRun } from './support/kills.ts';
import type { Ledger, Scale } from './support/model.ts';
import { playbooksOn, reports } from './support/playbooks.ts';
import { backAfterFaults, backAfterLoss, RETURNING } from './support/way-back.ts';
import {
  assertNothingLost,
  createVhosts,
  figure,
  inBroker,
  queuesOfType,
  RUNS,
  SCALE,
  underWorkload,
  withOldClient,
} from './support/workload.ts';

const IS_LARGE = process.env.TS_PLAY_MIGRATION_RUNS !== undefined;
/** The release of Debian on the new hosts: trixie has RabbitMQ 4.0, and forky 4.3. */
const IMAGE = process.env.TS_PLAY_MIGRATION_IMAGE ?? 'trixie';
const hostsFrom = (first: number, count: number) =>
  Array.from({ length: count }, (_, index) => `hadoop00${first + index}`);
const BLUE = hostsFrom(1, IS_LARGE ? 3 : 2);
const GREEN = hostsFrom(BLUE.length + 1, IS_LARGE ? 3 : 1);
const [OLD = '', NEW = ''] = [BLUE[0], GREEN[0]];
const FRONT = { hostname: VIP, port: FRONT_PORT };

const declare = (name: string, args = '') =>
  inBroker(
    OLD,
    `rabbit_amqqueue:declare(rabbit_misc:r(<<"/">>, queue, <<"${name}">>), true, false, [${args}], none, <<"spec">>), ok.`,
  );

async function assertProxiesUse(hosts: readonly string[]): Promise<void> {
  for (const proxy of PROXIES) assert.deepEqual(Object.keys(await backends(proxy)).sort(), hosts, proxy);
}

/** The lab's inventory with both clusters, and with a queue and a policy that a migration outdates. */
function described(): string {
  const { all } = parse(readFileSync(INVENTORY, 'utf8'));
  const { brokers, proxies } = all.children;
  const entries = (names: readonly string[]) =>
    Object.fromEntries(names.map((name) => [name, { ansible_host: `192.0.2.1${name.at(-1)}` }]));
  const definition = { 'ha-mode': 'all', 'message-ttl': 60000 };
  const vars = {
    ...brokers.vars,
    rabbit_entities_plugins: [ESTATE_PLUGIN],
    rabbit_entities_queues: [{ name: 'declared', type: 'classic', arguments: { 'x-queue-mode': 'lazy' } }],
    rabbit_entities_policies: [{ name: 'own', pattern: '^declared$', priority: 9, definition }],
  };
  const children = { brokers: { vars, hosts: entries(BLUE) }, proxies, green: { hosts: entries(GREEN) } };
  return stringify({ all: { ...all, children } });
}

describe('blue-green.ts from RabbitMQ 3.10 to 4.x @full', function () {
  this.timeout('30m');
  this.bail(true);

  const folder = mkdtempSync(join(tmpdir(), 'ts-play-blue-green-'));
  const inventory = join(folder, 'inventory.yml');
  const args = ['estate', RETURNING].flatMap((vhost) => ['--accept', `${vhost}/expiring`]);
  const kill = { playbook: 'blue-green', inventory, args, hosts: [...BLUE, ...GREEN] };
  const { run, succeeds } = playbooksOn(inventory);

  const trial = async () => ({ kill, old: OLD, fresh: NEW, expected: await untouchedEstate(OLD) });

  /** The old cluster has the clients again, and the new one is empty. */
  async function beginAgain(scale: Scale): Promise<void> {
    await inBroker(
      NEW,
      '[rabbit_vhost:delete(V, <<"spec">>) || V <- rabbit_vhost:list_names()], rabbit_vhost:add(<<"/">>, <<"spec">>).',
    );
    writeFileSync(inventory, described());
    await createVhosts(OLD, scale, true);
    await succeeds('site');
  }

  async function migrates(label: string, scale: Scale, work: () => Promise<Played>): Promise<Ledger> {
    let figures: readonly string[] = [];
    const ledger = await underWorkload({ ...FRONT, ...scale }, async () => {
      figures = reports(await work()).match(/^(estimated|moved:|pause:).*/gm) ?? [];
    });
    reportFigure(figure(label, ledger));
    console.log(`      ${figures.join('\n      ')}`);
    assertNothingLost(ledger, scale);
    await assertProxiesUse(GREEN);
    return ledger;
  }

  before(async () => {
    await lab('down');
    await lab('up', '--hosts', String(BLUE.length));
    await lab('up', '--hosts', String(BLUE.length + GREEN.length), '--image', IMAGE);
    writeFileSync(inventory, described());
    await succeeds('site');
    await createVhosts(OLD, SCALE);
  });
  after(async () => {
    rmSync(folder, { recursive: true, force: true });
    await lab('down');
  });

  it('is what migrate-queues.ts points to on this version', async () => {
    const refused = await run('migrate-queues');
    assert.match(troubles(refused), /RabbitMQ 3\.10\.\d+ can't migrate in place.*blue-green\.ts/);
    assertRejected(refused);
  });

  it('changes nothing while a blocker is not accepted, and nothing with --check', async () => {
    await declare('strict', '{<<"x-overflow">>, longstr, <<"reject-publish-dlx">>}');
    const refused = await run('blue-green');
    assert.match(troubles(refused), /reject-publish-dlx.*--accept strict/);
    assertRejected(refused);
    const report = reports(await succeeds('blue-green', '--check', '--accept', 'strict'));
    assert.match(report, /stays classic:\n {2}strict\n.*estimated pause/s);
    assert.equal(await inBroker(NEW, 'rabbit_amqqueue:list().'), '[]');
    assert.equal(readFileSync(inventory, 'utf8'), described());
    await on(OLD, 'rabbitmqctl -q delete_queue strict');
  });

  it('names a client and a message that the new cluster would refuse', async () => {
    const sizes = [17 * 2 ** 20, 10, 10];
    await withOldClient({ hostname: '192.0.2.11', port: 5672, frameMax: 4096, sizes }, async () => {
      const refused = await run('blue-green', '--check');
      assert.equal(refused.code, 2);
      assert.match(troubles(refused), /--accept client:old/);
      for (const text of [
        /global QoS/,
        /exclusive consumer of single;/,
        /frame_max of 4096/,
        /to a broker, not to a proxy/,
        / large\n +blocker: .* a message of 17/,
      ])
        assert.match(reports(refused), text);
    });
  });

  it('gives clients their queues and messages again with --back, also lost queues', async () => {
    await backAfterLoss(await trial());
    await assertProxiesUse(BLUE);
  });

  it('goes back after a failure before the switch, and then continues killed runs @ci', async () => {
    await buildEstate(OLD, 'estate');
    await migrates('A proxy fails to switch, then killed and run again', SCALE, async () => {
      // The messages have moved when one proxy refuses its new configuration.
      await on(PROXIES[1], 'mount -o bind,ro /etc/haproxy /etc/haproxy');
      const failed = await run('blue-green', ...args);
      await on(PROXIES[1], 'umount /etc/haproxy');
      assert.equal(failed.code, 2, troubles(failed));
      assert.match(reports(failed), /The old cluster has all clients and messages/, troubles(failed));
      await assertProxiesUse(BLUE);
      const held = await inBroker(
        OLD,
        'lists:sum([N || Q <- rabbit_amqqueue:list(), [{_, N}] <- [rabbit_amqqueue:info(Q, [messages])]]).',
      );
      assert.ok(Number(held) >= SCALE.backlog, held);

      assert.ok(await killedRun({ ...kill, at: /"move the messages"/ }));
      assert.match(reports(await run('status')), /blue-green\.ts that began .* is unfinished.*--back/);
      assert.match(troubles(await run('site')), /is unfinished/);
      await killedRun({ ...kill, at: /"the pause begins"|"switch"/, within: 3000 });
      return succeeds('blue-green', ...args);
    }).then(({ reordered }) => assert.deepEqual(reordered, []));
  });

  it('routes as the old cluster did, also what is published to the exchange of a moved message @ci', async () => {
    assert.deepEqual(await useEstate(NEW, 'estate'), await untouchedEstate(OLD));
    await removeEstate(NEW, 'estate');
    // The record had the policies that every virtual host gets.
    assert.match(await on(NEW, 'rabbitmqctl -q list_global_parameters'), /estate/);
    assert.deepEqual(changedTasks(await succeeds('site')), [
      `${NEW} | rabbit-leftovers | record of what ts-play made in the cluster`,
    ]);
  });

  it('refuses to go back afterwards', async () => {
    const path = join(packageRoot, 'playbooks', 'blue-green.ts');
    const refused = await tsPlay([path, '-i', inventory, '-e', `lab_name=${LAB}`, '--back']);
    assert.notEqual(refused.code, 0);
    assert.match(refused.stderr, /returning to the old cluster requires a new migration/);
  });

  it('leaves quorum queues with their policies, and nothing to do for itself and for site.ts @ci', async () => {
    assert.equal(await queuesOfType(NEW, 'classic'), '0');
    assert.notEqual(await queuesOfType(OLD, 'classic'), '0');
    const queues = await on(NEW, 'rabbitmqctl -q list_queues name effective_policy_definition');
    assert.match(queues, /^declared\t.*message-ttl.*60000/m);
    assert.match(queues, /^work\.0\t.*max-length.*1000000/m);
    assert.doesNotMatch(await on(NEW, 'rabbitmqctl -q list_users'), /ts-play(?!-haproxy\t)/);
    const { brokers, blue } = parse(readFileSync(inventory, 'utf8')).all.children;
    assert.deepEqual([Object.keys(brokers.hosts), Object.keys(blue.hosts)], [GREEN, BLUE]);
    assertUnchanged(await succeeds('site'));
    assertUnchanged(await succeeds('blue-green'));
  });

  if (!(FAULTS > 0)) leftOut('going back after each fault', 'set TS_PLAY_MIGRATION_FAULTS');
  else {
    it('goes back after a run that was killed at any change', async function () {
      this.timeout('4h');
      await removeEstate(OLD, 'estate');
      await beginAgain(SCALE);
      console.log(`      went back ${await backAfterFaults(await trial(), FAULTS)} times`);
    });
  }

  if (!IS_LARGE) return leftOut('--back, and the loss of power', 'run the spec blue-green-large');

  it('keeps all messages with --back, and when the new cluster loses power during the move', async () => {
    // Its expiring queue would block the migration. The fault test has already removed it.
    if (!(FAULTS > 0)) await removeEstate(OLD, 'estate');
    await beginAgain(SCALE);
    await migrates('`--back`, then a power failure of the new cluster', SCALE, async () => {
      assert.ok(await killedRun({ ...kill, at: /"move the messages"/ }));
      assert.match(reports(await succeeds('blue-green', '--back')), /The old cluster has all clients/);
      assert.doesNotMatch(reports(await run('status')), /unfinished/);
      let cut: Promise<unknown> | undefined;
      const onLine = (line: string) => {
        if (line.includes('"move the messages"')) cut ??= Promise.all(GREEN.map((host) => lab('kill', host)));
      };
      const failed = await play(join(packageRoot, 'playbooks', 'blue-green.ts'), [], { inventory, onLine });
      await cut;
      assert.match(failed.stdout, /clients use the old cluster again/, troubles(failed));
      await assertProxiesUse(BLUE);
      await Promise.all(GREEN.map((host) => lab('start', host)));
      return succeeds('blue-green');
    });
  });

  for (const [title, backlog, ...more] of [
    ['without a backlog', 0],
    ['with a backlog', SCALE.backlog],
    ['with `--shortest-pause`', SCALE.backlog, '--shortest-pause'],
  ] as const) {
    it(`measures the pause ${title}`, async () => {
      await beginAgain(SCALE);
      await migrates(`One run ${title}`, { ...SCALE, backlog }, () => succeeds('blue-green', ...more));
    });
  }

  for (let round = 1; round <= RUNS; round += 1) {
    it(`continues after runs that were killed at random moments (${round} of ${RUNS})`, async () => {
      await beginAgain(SCALE);
      const { reordered } = await migrates('Killed at random moments and run again', SCALE, async () => {
        await killedRun({ ...kill, at: /"type"/, within: 20_000 });
        await killedRun({ ...kill, at: /"the pause begins"/, within: 40_000 });
        return succeeds('blue-green');
      });
      assert.deepEqual(reordered, []);
      assertUnchanged(await succeeds('site'));
    });
  }
});
