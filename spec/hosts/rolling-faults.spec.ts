import assert from 'node:assert/strict';
import { until } from '../support/polling.ts';
import { BROKERS, mainPids, rabbit, untilBackendsUp } from './support/cluster.ts';
import { api, CLASSIC, declarePair, deletePairs, QUORUM, withDeadLetters } from './support/dead-letters.ts';
import { clusterLab, remove } from './support/init-cluster.ts';
import { on, site, tasksWith, troubles } from './support/lab.ts';
import { assertRejected, changedTasks } from './support/outcomes.ts';
import { assertAllInService, gateReasons, restartsUnderLoad, run } from './support/rolling.ts';

/** When the broker was last down, according to systemd. */
async function timeDown(host: string): Promise<{ readonly from: number; readonly until: number }> {
  const time = async (what: string) =>
    Number(await on(host, `systemctl show -p ${what}TimestampMonotonic --value rabbitmq-server`));
  return { from: await time('ActiveExit'), until: await time('ActiveEnter') };
}

describe('rolling restarts with dead letters, settings and faults on real hosts @full', function () {
  this.timeout('15m');

  before(async () => {
    await clusterLab();
    // An application's policy, with which these queues lack the inventory's at-least-once dead-lettering.
    const own = {
      pattern: '^(plain[0-9]+|alone|rejected)$',
      priority: 5,
      definition: { 'max-length': 1_000_000 },
    };
    await api('hadoop001', 'PUT', 'policies', 'unprotected', own);
  });
  after(remove);

  it('shows that maintenance mode alone drops the dead letters for a quorum queue', async () => {
    const drained = () => on('hadoop003', 'rabbitmq-upgrade -q drain && rabbitmq-upgrade -q revive');
    // Only a dead letter that is on its way while the leader moves is lost, so one round may lose none.
    for (let round = 0; round < 15; round++) {
      const name = `plain${round}`;
      await declarePair(name, QUORUM, QUORUM, 'hadoop003');
      const { lost } = await withDeadLetters([name], drained, ['192.0.2.11', 5672]);
      await deletePairs([name]);
      if ((lost[name] ?? 0) > 0) return;
    }
    assert.fail('RabbitMQ no longer needs the handover');
  });

  it('restarts no broker while that would drop the dead letters for a queue with one copy', async () => {
    // It has no mirrors, because this policy replaces the lab's.
    const alone = { pattern: '^alone[.]dead$', priority: 10, definition: { 'max-length': 1_000_000 } };
    await api('hadoop001', 'PUT', 'policies', 'alone', alone);
    await declarePair('alone', QUORUM, CLASSIC, 'hadoop003');
    const refused = await run('restart-rolling');
    assert.match(gateReasons(refused), /dead letters of alone .* only on rabbit@hadoop003.*at-least-once/);
    assertRejected(refused);
    const allowed = await run('restart-rolling', ['--check', '-e', 'rabbit_allow_lost_dead_letters=true']);
    assert.equal(allowed.code, 0, troubles(allowed));
    // The next test has this remedy under load.
    const definition = { 'dead-letter-strategy': 'at-least-once', overflow: 'reject-publish' };
    await api('hadoop001', 'PUT', 'policies', 'confirmed', { pattern: '^alone$', priority: 10, definition });
  });

  it('restarts node by node while clients lose no message and no dead letter', async () => {
    await declarePair('rejected', QUORUM, QUORUM, 'hadoop001');
    await declarePair('ttl', CLASSIC, QUORUM, 'hadoop003');
    await declarePair('mirrored', CLASSIC, CLASSIC, 'hadoop001');
    const pairs = ['alone', 'rejected', 'ttl', 'mirrored'];
    const { confirmed, lost } = await withDeadLetters(pairs, async () => {
      await restartsUnderLoad();
      // A new worker sends at once what RabbitMQ would repeat only after three or six minutes.
      const kill = '[exit(P, kill) || {_, P, _, _} <- supervisor:which_children(rabbit_fifo_dlx_sup)].';
      await Promise.all(BROKERS.map((host) => on(host, `rabbitmqctl -q eval '${kill}'`)));
    });
    await deletePairs(pairs);
    assert.ok(confirmed > 400);
    assert.deepEqual(lost, { alone: 0, rejected: 0, ttl: 0, mirrored: 0 });
  });

  it('restarts brokers for a changed setting one at a time, and none while another one is down', async () => {
    const configure = (args: readonly string[] = []) =>
      site([
        ...args,
        '--role',
        'rabbit-config',
        '-e',
        JSON.stringify({ rabbit_config_settings: { heartbeat: '30' } }),
      ]);
    const before = await mainPids('rabbitmq-server', BROKERS);
    await on('hadoop003', 'systemctl stop rabbitmq-server');
    const refused = await configure();
    await on('hadoop003', 'systemctl start rabbitmq-server');
    assert.equal(refused.code, 2);
    assert.match(troubles(refused), /rabbit@hadoop003 is a member but does not run/);
    assert.deepEqual((await mainPids('rabbitmq-server', BROKERS)).slice(0, 2), before.slice(0, 2));

    // Until the proxies see the broker again, check mode can't know that they will.
    await untilBackendsUp();
    // Nor can it know that the mirrors will be synchronised.
    await until(
      () =>
        rabbit<readonly { readonly synchronised_slave_pids: readonly string[] }[]>(
          'hadoop001',
          'list_queues synchronised_slave_pids',
        ),
      (queues) => queues.every(({ synchronised_slave_pids: mirrors }) => mirrors.length === 2),
      120,
    );
    const predicted = await configure(['--check']);
    const restarted = await configure();
    assert.equal(restarted.code, 0, troubles(restarted));
    // Whether the virtual address moves to the next broker is unknown, and where the queue leaders end up.
    const unknown = tasksWith('unknown', predicted);
    assert.ok(
      unknown.every((task) => /take out keepalived|balance the queue leaders/.test(task)),
      unknown.join('\n'),
    );
    assert.deepEqual(
      tasksWith('changed', restarted).filter((task) => !unknown.includes(task)),
      changedTasks(predicted),
    );
    assert.equal(
      await on('hadoop002', "rabbitmqctl -q eval 'application:get_env(rabbit, heartbeat).'"),
      '{ok,30}',
    );
    // Microseconds of the machine's clock, which all hosts share.
    const down = (await Promise.all(BROKERS.map(timeDown))).sort((one, other) => one.from - other.from);
    assert.ok(
      down.every(({ from }, i) => from > (down[i - 1]?.until ?? 0)),
      'never two at the same time',
    );
    await assertAllInService();
  });

  it('puts a node back into service when its restart fails', async () => {
    const before = await mainPids('rabbitmq-server', BROKERS);
    await on('hadoop002', 'systemctl mask --runtime rabbitmq-server');
    const failed = await run('restart-rolling');
    await on('hadoop002', 'systemctl unmask --runtime rabbitmq-server');
    assert.equal(failed.code, 2);
    const after = await mainPids('rabbitmq-server', BROKERS);
    assert.notEqual(after[0], before[0]);
    assert.deepEqual(after.slice(1), before.slice(1));
    await assertAllInService();
  });

  it('completes a restart after the failed run', async () => {
    const before = await mainPids('rabbitmq-server', BROKERS);
    const again = await run('restart-rolling');
    assert.equal(again.code, 0, troubles(again));
    const after = await mainPids('rabbitmq-server', BROKERS);
    assert.equal(after[0], before[0], 'restarted by the run that this one goes on from');
    assert.notEqual(after[1], before[1]);
    assert.notEqual(after[2], before[2]);
    await assertAllInService();
    assert.equal(await on('hadoop001', 'ls /var/lib/ts-play/rabbitmq/out'), '');
  });
});
