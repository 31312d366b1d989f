import assert from 'node:assert/strict';
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { packageRoot } from '../../../lib/util/package.ts';
import { BROKERS, PROXIES, scriptsEnded, untilBackendsUp, vipHolder, vipHolders } from './cluster.ts';
import { api, CLASSIC, QUORUM } from './dead-letters.ts';
import { offerPackages } from './debian-packages.ts';
import { type Options, on, play, troubles } from './lab.ts';
import { underLoad } from './load/load.ts';
import { assertKilled, assertUnchanged, changedTasks } from './outcomes.ts';
import { erlang } from './sabotages.ts';

const [FIRST, SECOND, THIRD] = BROKERS;

const shipped = (name: string, args: readonly string[] = [], options?: Options) =>
  play(join(packageRoot, 'playbooks', name), args, options);

async function succeeds(name: string, ...args: readonly string[]) {
  const played = await shipped(name, args);
  assert.equal(played.code, 0, troubles(played));
  return played;
}

const onAll = (script: string) => Promise.all(BROKERS.map((host) => on(host, script)));
const boots = () => onAll('cat /proc/sys/kernel/random/boot_id');

/** Adds tests of backup.ts and restore.ts, for a lab on which site.ts has built the cluster. */
export function describeBackups(): void {
  describe('a backup on the controller', () => {
    const folder = join(tmpdir(), `ts-play-backups-${process.pid}`);
    after(async () => {
      rmSync(folder, { recursive: true, force: true });
      await api(FIRST, 'DELETE', 'queues', 'saved').catch(String);
      await api(FIRST, 'DELETE', 'operator-policies', 'limit').catch(String);
    });

    it('has what the cluster had last, and puts it back', async () => {
      await succeeds('backup.ts', '--to', folder);
      await api(FIRST, 'PUT', 'queues', 'saved', { durable: true, arguments: QUORUM });
      await succeeds('backup.ts', '--to', folder, '--limit', THIRD);
      assert.equal(readdirSync(folder).length, 2);
      await api(FIRST, 'DELETE', 'queues', 'saved');
      await succeeds('restore.ts', '--from', folder);
      assert.match(await api(FIRST, 'GET', 'queues', 'saved'), /"x-queue-type":"quorum"/);
    });

    it('restores an operator policy', async () => {
      const policy = { pattern: '^saved$', 'apply-to': 'queues', definition: { 'max-length': 9 } };
      await api(FIRST, 'PUT', 'operator-policies', 'limit', policy);
      await succeeds('backup.ts', '--to', folder);
      await api(FIRST, 'DELETE', 'operator-policies', 'limit');
      await succeeds('restore.ts', '--from', folder);
      const restored = JSON.parse(await api(FIRST, 'GET', 'operator-policies', 'limit'));
      assert.deepEqual(restored.definition, policy.definition);
    });
  });
}

const QUEUES = [0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11].map((i) => `chore${i}`);

/** Packages without files: an update that asks for a reboot, and one that looks like a part of Erlang. */
const OFFER_UPDATES = `mkdir -p /srv/zz/b/DEBIAN; cd /srv/zz
deb() {
  printf 'Package: %s\\nVersion: %s\\nArchitecture: all\\nMaintainer: x\\nDescription: x\\n' "$1" "$2" >b/DEBIAN/control
  printf '#!/bin/sh\\n[ %s = 1 ] || : >/run/reboot-required\\n' "$2" >b/DEBIAN/postinst; chmod 755 b/DEBIAN/postinst
  dpkg-deb -Znone -b b "$1_$2.deb"
}
for n in zzlib erlang-zz; do deb $n 1; deb $n 2; dpkg -i $n"_1.deb"; done
${offerPackages('zz', '*_2.deb')}`;

const OWN_TASKS = `import { action, defineParametricPlaybook, sh } from 'ts-play';
import { rabbitReboot, rebootRolling } from 'ts-play/operations/rabbit-reboot';
const tasks = [action({ title: 'look', run: sh\`{ ip -o -4 addr; ss -Hltn; } >/run/seen\` })];
export default defineParametricPlaybook({
  name: 'own',
  params: rabbitReboot.params,
  make: ({ params, inventory }) => rebootRolling(inventory, { ...params, tasks }),
});
`;

async function assertInService(): Promise<void> {
  assert.deepEqual(await onAll('ls /var/lib/ts-play/rabbitmq/out 2>/dev/null || :'), ['', '', '']);
  await untilBackendsUp();
  for (const proxy of PROXIES) await on(proxy, 'systemctl is-active -q keepalived');
  await vipHolder();
}

async function assertBalanced(): Promise<void> {
  const leaders = await on(
    FIRST,
    erlang(`[case amqqueue:get_pid(Q) of {_, N} -> N; P -> node(P) end || Q <- rabbit_amqqueue:list(),
      rabbit_amqqueue:is_replicated(Q)]`),
  );
  const counts = BROKERS.map((host) => leaders.split(host).length - 1);
  assert.ok(Math.min(...counts) > 0 && Math.max(...counts) - Math.min(...counts) < 2, counts.join());
}

/** Gives the current suite replicated queues with one message each. */
function useQueues(): void {
  before(async () => {
    for (const [i, name] of QUEUES.entries()) {
      await api(FIRST, 'PUT', 'queues', name, { durable: true, arguments: i % 2 ? QUORUM : CLASSIC });
      const message = {
        routing_key: name,
        payload: name,
        payload_encoding: 'string',
        properties: { delivery_mode: 2 },
      };
      await api(FIRST, 'POST', 'exchanges', 'amq.default/publish', message);
    }
  });
  after(async () => {
    for (const name of QUEUES) await api(FIRST, 'DELETE', 'queues', name);
  });
}

/** Adds tests of reboot-rolling.ts that reboot one broker, for a lab on which site.ts has built the cluster. */
export function describeRebootsForUpdates(): void {
  describe('a rolling reboot for updates', () => {
    useQueues();
    after(() => on(THIRD, 'dpkg -P zzlib erlang-zz; rm -rf /srv/zz /etc/apt/sources.list.d/zz.list'));

    it('changes nothing while no host needs it', async () => {
      assertUnchanged(await succeeds('reboot-rolling.ts'));
    });

    it("installs updates except Erlang's, reboots the host that then needs it, and balances the leaders", async () => {
      await on(THIRD, OFFER_UPDATES);
      const before = await boots();
      await succeeds('reboot-rolling.ts', '--upgrade', '--limit', THIRD);
      assert.equal(
        await on(THIRD, 'dpkg-query -W erlang-zz zzlib; apt-mark showhold'),
        'erlang-zz\t1\nzzlib\t2',
      );
      assert.deepEqual(
        (await boots()).map((boot, i) => boot === before[i]),
        [true, true, false],
      );
      await assertInService();
      await assertBalanced();
    });
  });
}

/** Adds tests of reboot-rolling.ts that reboot both proxies, for a lab on which site.ts has built the cluster. */
export function describeRebootsOfProxies(): void {
  describe('a rolling reboot of proxies', () => {
    useQueues();

    it('reboots the proxies as predicted, also if the run is killed, and loses no message', async () => {
      const args = ['--always', '--limit', PROXIES.join()];
      const before = await boots();
      const predicted = await succeeds('reboot-rolling.ts', ...args, '--check');
      assert.deepEqual(await boots(), before);
      await underLoad(async () => {
        await assertKilled(
          shipped('reboot-rolling.ts', args, {
            onLine: (line, kill) => void (/"applying".*"put back the broker"/.test(line) && kill('SIGKILL')),
          }),
        );
        await scriptsEnded(BROKERS);
        const between = await boots();
        assert.deepEqual(
          between.map((boot, i) => boot === before[i]),
          [false, true, true],
        );
        const again = await succeeds('reboot-rolling.ts', ...args, '--wait');
        assert.deepEqual(
          (await boots()).map((boot, i) => boot === between[i]),
          [true, false, true],
        );
        const ofSecond = (task: string) => task.startsWith(`${SECOND} | rabbit-reboot`);
        const changed = changedTasks(again).filter(ofSecond);
        assert.notDeepEqual(changed, []);
        assert.deepEqual(changed, changedTasks(predicted).filter(ofSecond));
      });
      await assertInService();
      for (const name of QUEUES) {
        const got = await api(FIRST, 'POST', 'queues', `${name}/get`, {
          count: 1,
          ackmode: 'ack_requeue_false',
          encoding: 'auto',
        });
        assert.match(got, new RegExp(`"payload":"${name}"`));
      }
    });

    it('runs tasks of the user while the host has neither virtual IP nor clients', async () => {
      const folder = mkdtempSync(join(tmpdir(), 'ts-play-own-'));
      writeFileSync(join(folder, 'own.ts'), OWN_TASKS);
      const [[holder = FIRST], before] = await Promise.all([vipHolders(), boots()]);
      const played = await play(join(folder, 'own.ts'), ['--limit', holder]);
      rmSync(folder, { recursive: true });
      assert.equal(played.code, 0, troubles(played));
      const seen = await on(holder, 'cat /run/seen');
      assert.match(seen, /:25672 /);
      assert.doesNotMatch(seen, /192\.0\.2\.200\/|:5672 /);
      assert.deepEqual(await boots(), before);
      await assertInService();
      await assertBalanced();
    });
  });
}
