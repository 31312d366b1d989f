import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parse, stringify } from 'yaml';
import { progressStored } from '../../../roles/domain/migration/progress/progress.ts';
import { CONFIRMED } from '../../../roles/domain/rabbitmq/dead-letters/strategy.ts';
import { leftOut } from '../../support/left-out.ts';
import { until } from '../../support/polling.ts';
import { BROKERS, brokerVersions, labWithoutBrokers } from '../support/cluster.ts';
import { reportFigure } from '../support/figures.ts';
import { INVENTORY, lab, on, tasksWith, troubles } from '../support/lab.ts';
import { assertRejected, assertUnchanged } from '../support/outcomes.ts';
import { brokerRelease, onlyErlang } from '../support/releases.ts';
import { ESTATE_PLUGIN } from './support/estate.ts';
import { guardsOfMessages } from './support/guards.ts';
import { perform } from './support/jobs.ts';
import { killedRun } from './support/kills.ts';
import { LARGE, type Ledger } from './support/model.ts';
import { playbooksOn, reports } from './support/playbooks.ts';
import { wayOutInPlace } from './support/way-out.ts';
import {
  assertNothingLost,
  createVhosts,
  figure,
  inBroker,
  queuesOfType,
  RUNS,
  SCALE,
  summary,
  underWorkload,
  withOldClient,
} from './support/workload.ts';

const [FIRST] = BROKERS;
const [OLD, NEW] = ['3.13.7', '4.1.3'];
const WORKLOAD = { ...SCALE, hostname: '192.0.2.13', port: 5672 };

/** While one virtual host was closed, the others confirmed messages. */
function assertOthersWorked({ traffic }: Ledger): void {
  for (const { vhost, pause } of traffic) {
    for (const other of traffic.filter((each) => each.vhost !== vhost))
      assert.ok(
        other.confirms.some((at) => at > pause.from && at < pause.to),
        `${other.vhost} beside ${vhost}`,
      );
  }
}

describe('migrate-queues.ts on real brokers @full', function () {
  this.timeout('30m');
  this.bail(true);

  const folder = mkdtempSync(join(tmpdir(), 'ts-play-in-place-'));
  const inventory = join(folder, 'inventory.yml');
  const { run, succeeds } = playbooksOn(inventory);

  /** The lab's brokers without proxies, with a queue and a policy that a migration outdates. */
  async function describeCluster(version: string): Promise<void> {
    const { all } = parse(readFileSync(INVENTORY, 'utf8'));
    const { brokers } = all.children;
    Object.assign(brokers.vars, {
      rabbit_source: await brokerRelease(version, folder),
      rabbit_entities_plugins: [ESTATE_PLUGIN],
      rabbit_entities_queues: [{ name: 'declared', type: 'classic', arguments: { 'x-queue-mode': 'lazy' } }],
      rabbit_entities_policies: [
        {
          name: 'own',
          pattern: '^declared$',
          priority: 9,
          definition: { 'ha-mode': 'all', 'message-ttl': 60000 },
        },
      ],
    });
    writeFileSync(inventory, stringify({ all: { ...all, children: { brokers, proxies: {} } } }));
  }

  async function upgradeWithClients(): Promise<void> {
    const vhosts = SCALE === LARGE ? SCALE.vhosts : ['/'];
    // The policies of these virtual hosts replace that of ts-play.
    for (const vhost of vhosts.filter((name) => name !== '/'))
      await on(
        FIRST,
        `rabbitmqctl set_policy -p '${vhost}' --priority 9 jobs '^jobs$' '${JSON.stringify(CONFIRMED)}'`,
      );
    // RabbitMQ resends a dead letter within six minutes if its target had no leader.
    const workload = { ...WORKLOAD, vhosts, withoutTtl: true, maxDelay: 360_000 };
    const ledger = await underWorkload(workload, async () => void (await succeeds('upgrade-rolling')));
    console.log(`      ${summary(ledger)}`);
    assertNothingLost(ledger, workload);
  }

  before(async () => {
    await labWithoutBrokers();
    await Promise.all([onlyErlang('26.2.5', BROKERS, folder), describeCluster(OLD)]);
    await succeeds('site');
  });
  after(async () => {
    rmSync(folder, { recursive: true, force: true });
    await lab('down');
  });

  it('changes nothing while a blocker is not accepted @ci', async () => {
    await inBroker(
      FIRST,
      'rabbit_amqqueue:declare(rabbit_misc:r(<<"/">>, queue, <<"urgent">>), true, false, [{<<"x-max-priority">>, long, 5}], none, <<"spec">>), ok.',
    );
    const refused = await run('migrate-queues');
    assert.match(troubles(refused), /x-max-priority 5.*--accept urgent/);
    assertRejected(refused);
    assert.match(
      reports(await succeeds('migrate-queues', '--check', '--accept', 'urgent')),
      /estimated pause/,
    );
    assert.equal(await queuesOfType(FIRST, 'quorum'), '0');
  });

  const namesOldClient = (frameMax: number, ...more: readonly RegExp[]) =>
    withOldClient({ ...WORKLOAD, frameMax }, async () => {
      const refused = await run('migrate-queues', '--check');
      assert.equal(refused.code, 2);
      assert.match(troubles(refused), /--accept client:old/);
      for (const text of [/from shared with global QoS/, /exclusive consumer of single;/, ...more])
        assert.match(reports(refused), text);
    });

  it('names a client that needs what quorum queues lack', () => namesOldClient(4096, /frame_max of 4096/));

  const args = ['--accept', 'urgent'];
  const kill = { playbook: 'migrate-queues', inventory, args, hosts: BROKERS };

  for (let round = 1; round <= RUNS; round += 1) {
    it(`continues after killed runs, and loses no message (run ${round} of ${RUNS}) @ci`, async () => {
      await createVhosts(FIRST, SCALE, round > 1);
      await succeeds('site', '--role', 'ha-policy');
      let result = '';
      const ledger = await underWorkload(WORKLOAD, async () => {
        assert.ok(
          await killedRun({
            ...kill,
            at: /"type":"task".*"migrate the virtual host /,
            within: SCALE.backlog / 5,
          }),
        );
        assert.match(reports(await run('status')), /migrate-queues\.ts that began .* is unfinished.*--open/);
        await killedRun({ ...kill, at: /"type"/, within: 3000 + SCALE.backlog / 2 });
        result = reports(await succeeds('migrate-queues', ...args));
      });
      reportFigure(figure('Killed at random moments and run again', ledger));
      console.log(
        `${result
          .split('\n')
          .filter((line) => /closed for|were moved|^estimated/.test(line))
          .join('\n')
          .replaceAll(/^/gm, '      ')}`,
      );
      assertNothingLost(ledger, SCALE);
      assert.deepEqual(ledger.reordered, []);
      assertOthersWorked(ledger);
      assert.equal(await queuesOfType(FIRST, 'classic'), '0');
      assert.equal(await inBroker(FIRST, 'length(rabbit_vhost:list_names()).'), String(SCALE.vhosts.length));
    });
  }

  it('leaves nothing to do for itself and for site.ts @ci', async () => {
    assertUnchanged(await succeeds('migrate-queues'));
    const again = await succeeds('site');
    // Further rounds have deleted what the inventory declares.
    if (RUNS === 1) assertUnchanged(again);
    assert.doesNotMatch(await on(FIRST, 'rabbitmqctl -q list_policies'), /ha-mode/);
  });

  guardsOfMessages(FIRST);

  wayOutInPlace(FIRST, async () => {
    const progress = {
      way: 'migrate-queues',
      startedAt: 'spec',
      serial: 1,
      phase: '',
      next: '',
      details: null,
    } as const;
    await perform(FIRST, progressStored({ progress }));
    const { events } = await succeeds('migrate-queues', '--open');
    return events.flatMap((each) => (each.type === 'warning' ? each.text : [])).join('\n');
  });

  // It takes minutes, so only the large runs have it.
  if (SCALE !== LARGE) leftOut('the power failure', 'run the spec in-place-large');
  else {
    it('says how to open a virtual host after a power failure, and opens it', async () => {
      const scale = { vhosts: ['cut'], queues: 2, backlog: 4000, withoutTtl: true };
      await createVhosts(FIRST, scale);
      const ledger = await underWorkload({ ...WORKLOAD, ...scale }, async () => {
        // An alarm holds the first move, so that the virtual host is closed at the failure.
        await inBroker(
          FIRST,
          `spawn(fun() -> (fun Wait(N) -> case rabbit_auth_backend_internal:list_vhost_permissions(<<"cut">>) of
  [] -> rabbit_disk_monitor:set_disk_free_limit(1 bsl 60); _ when N > 0 -> timer:sleep(10), Wait(N - 1) end end)(30000) end), ok.`,
        );
        const cut = run('migrate-queues');
        const shovels = () =>
          inBroker(FIRST, 'length(rabbit_runtime_parameters:list_component(<<"shovel">>)).');
        await until(shovels, (count) => count !== '0', 240);
        await lab('kill', FIRST);
        assert.match(JSON.stringify((await cut).events), /the virtual host cut is closed: .*--open/);
        await lab('start', FIRST);
        await succeeds('start-cluster');
        assert.match(reports(await run('status')), /clients can't connect to the virtual host cut: .*--open/);
        assert.match(troubles(await run('site')), /is unfinished/);
        await succeeds('migrate-queues', '--open');
        assert.match(await on(FIRST, 'rabbitmqctl -q list_permissions -p cut'), /admin/);
        await succeeds('migrate-queues');
      });
      assertNothingLost(ledger, scale);
      assert.equal(await queuesOfType(FIRST, 'classic'), '0');
    });
  }

  // A suite, because those above run after all single tests.
  describe('afterwards', () => {
    it('lets upgrade-rolling.ts reach 4.x while clients work @ci', async () => {
      await describeCluster(NEW);
      await upgradeWithClients();
      assert.deepEqual(await brokerVersions(BROKERS), [NEW, NEW, NEW]);
    });

    it('migrates on 4.x too', async () => {
      await namesOldClient(8192);
      const scale = { vhosts: ['new'], queues: 2, backlog: 200, withoutTtl: true };
      await createVhosts(FIRST, scale);
      const ledger = await underWorkload({ ...WORKLOAD, ...scale }, async () => {
        assert.notEqual(await queuesOfType(FIRST, 'classic'), '0');
        await succeeds('migrate-queues');
      });
      assertNothingLost(ledger, scale);
      assert.equal(await queuesOfType(FIRST, 'classic'), '0');
      const converged = await succeeds('site');
      assert.deepEqual(
        tasksWith('changed', converged).filter((task) => !task.includes('| ha-policy |')),
        [],
      );
      assert.doesNotMatch(reports(converged), /applies to it instead/);
    });
  });
});
