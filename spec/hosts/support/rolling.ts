import assert from 'node:assert/strict';
import { join } from 'node:path';
import { packageRoot } from '../../../lib/util/package.ts';
import { BROKERS, mainPids, PROXIES, rabbit, scriptsEnded, untilBackendsUp, vipHolder } from './cluster.ts';
import { type Options, on, type Played, play, site, troubles } from './lab.ts';
import { underLoad } from './load/load.ts';
import { assertKilled, assertRejected } from './outcomes.ts';

/** Runs a shipped playbook. */
export const run = (name: string, args: readonly string[] = [], options?: Options) =>
  play(join(packageRoot, 'playbooks', `${name}.ts`), args, options);

export const gateReasons = ({ events }: Played) =>
  events.flatMap((event) => (event.type === 'gate' ? event.reasons : [])).join();

/** Checks that a rolling run left nothing drained, in maintenance mode, stopped, or marked as such. */
export async function assertAllInService(): Promise<void> {
  await untilBackendsUp();
  for (const proxy of PROXIES) assert.equal(await on(proxy, 'systemctl is-active keepalived'), 'active');
  const { maintenance_status: states } = await rabbit<{
    readonly maintenance_status: Readonly<Record<string, string>>;
  }>('hadoop001', 'cluster_status');
  assert.deepEqual(
    Object.values(states),
    BROKERS.map(() => 'not under maintenance'),
  );
  await vipHolder();
  for (const host of BROKERS)
    assert.match(await on(host, 'ls /var/lib/ts-play/rabbitmq/out 2>/dev/null || :'), /^(rolled)?$/, host);
}

/**
 * Requires that restart-rolling.ts restarts each broker, keeps other runs out, and loses no message of a client.
 * @param earlierRun runs first, under the same load
 */
export async function restartsUnderLoad(earlierRun?: () => Promise<void>): Promise<void> {
  const before = await mainPids('rabbitmq-server', BROKERS);
  let other: Promise<Played> | undefined;
  await underLoad(async () => {
    await earlierRun?.();
    const rolled = await run('restart-rolling', [], {
      onLine(line) {
        if (other === undefined && line.includes('"applying"')) other = site();
      },
    });
    assert.equal(rolled.code, 0, troubles(rolled));
  });
  const refused = await other;
  assert.ok(refused, 'the restart applied nothing');
  assert.match(gateReasons(refused), /runs \S+restart-rolling\.ts \(process \d+\), since 20/);
  assertRejected(refused);
  const after = await mainPids('rabbitmq-server', BROKERS);
  for (const [i, host] of BROKERS.entries()) assert.notEqual(after[i], before[i], host);
  await assertAllInService();
}

/** Kills restart-rolling.ts while the second broker is out of service, and requires that the next run completes the restart. */
export async function completesKilledRestart(): Promise<void> {
  const marksOn = (host: string) => on(host, 'ls /var/lib/ts-play/rabbitmq/out');
  const firstBrokerPid = () => mainPids('rabbitmq-server', ['hadoop001']);
  let afterKill: unknown;
  await restartsUnderLoad(async () => {
    const killed = run('restart-rolling', [], {
      onLine(line, kill) {
        if (['"applying"', '"host":"hadoop002"', '"restart the broker"'].every((text) => line.includes(text)))
          kill('SIGKILL');
      },
    });
    await assertKilled(killed);
    await scriptsEnded(BROKERS);
    assert.match(await marksOn('hadoop002'), /server-hadoop002/);
    afterKill = await firstBrokerPid();
  });
  assert.deepEqual(await firstBrokerPid(), afterKill, 'the first broker was restarted twice');
  assert.equal(await marksOn('hadoop001'), '');
}
