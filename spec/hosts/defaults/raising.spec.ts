import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { packageRoot } from '../../../lib/util/package.ts';
import { BROKERS, untilBackendsUp, waitForBoot } from '../support/cluster.ts';
import { describeHosts, remove, setInventory, succeeds } from '../support/init-cluster.ts';
import { lab, play } from '../support/lab.ts';
import { underApplication } from '../support/load/load.ts';
import { assertUnchanged, succeeded } from '../support/outcomes.ts';
import { brokerSettings, onBrokers, publicPorts, starts, warningsOf } from './support.ts';

/** The example inventory of 0.3.0 with the lab's names. The lab cannot download the proxies' sources. */
const EXAMPLE = readFileSync(join(packageRoot, 'spec/hosts/defaults/example-0.3.0.yml'), 'utf8')
  .replaceAll(/mq(\d)/g, 'hadoop00$1')
  .replaceAll(/# (\w+_install: package)/g, '$1')
  .replace('ansible_user: ops', '$&\n    ansible_connection: lab\n    ha_policy_replication: mirrored');
const PASSWORDS = {
  RABBIT_ADMIN_PASSWORD: 'lab-admin-password',
  HAPROXY_STATS_PASSWORD: 'lab-stats-password',
  KEEPALIVED_AUTH_PASS: 'lab-vrrp',
};
const LINE = "rabbit_defaults: '0.5'";

for (const image of ['bookworm', 'forky'])
  describe(`raising the defaults of the example inventory of 0.3.0 on ${image} @full`, function () {
    this.timeout('20m');
    this.bail(true);

    let inventory: string;
    const write = (...lines: readonly string[]) =>
      writeFileSync(inventory, EXAMPLE.replace('ansible_user: ops', ['$&', ...lines].join('\n    ')));
    const run = async (playbook: string, ...args: readonly string[]) =>
      succeeded(await play(join(packageRoot, 'playbooks', playbook), args, { inventory, env: PASSWORDS }));

    /** Runs site.ts with these lines while clients work. */
    async function change(...lines: readonly string[]): Promise<void> {
      write(...lines);
      const before = await starts();
      await underApplication(() => run('site.ts'));
      const added = (await starts()).map((count, index) => count - (before[index] ?? 0));
      assert.ok(Math.max(...added) <= 1, `the brokers started ${added} times`);
      assertUnchanged(await run('site.ts'));
    }

    before(async () => {
      inventory = join(mkdtempSync(join(tmpdir(), 'ts-play-defaults-')), 'inventory.yml');
      await lab('down');
      await lab(
        'up',
        '--hosts',
        '3',
        '--image',
        image,
        '--profile',
        join(packageRoot, 'spec/hosts/redundancy/profile.yml'),
      );
      await waitForBoot(BROKERS);
    });
    after(async () => {
      rmSync(join(inventory, '..'), { recursive: true });
      await lab('down');
    });

    it('warns once without the line, and status.ts lists the changes', async () => {
      write();
      const about = async () => warningsOf(await run('site.ts')).filter((text) => text.includes(LINE));
      assert.equal((await about()).length, 1);
      assert.deepEqual(await about(), []);
      assert.deepEqual(await brokerSettings(), Array(3).fill('{60,false}'));
      await untilBackendsUp();
      const { stdout } = await run('status.ts');
      assert.match(stdout, /rabbit_failover: standard → fast \(restarts the brokers/);
      assert.doesNotMatch(stdout, /set haproxy_check: member|add rabbitmq_prometheus|disk can fill up/);
    });

    it('restarts each broker once when the line is added, and loses no message', async () => {
      await change(LINE);
      assert.deepEqual(await brokerSettings(), Array(3).fill('{3,true}'));
      assert.match((await run('status.ts')).stdout, /rabbit_config_private_ports: true stays off/);
    });

    it('does the same when the line is removed', async () => {
      await change();
      assert.deepEqual(await brokerSettings(), Array(3).fill('{60,false}'));
    });

    it('does the same together with a subnet, which closes the administrative ports', async () => {
      await change(LINE, 'rabbit_cluster_network: 192.0.2.0/24');
      for (const host of BROKERS) assert.equal(await publicPorts(host), '', host);
    });

    it('would warn about these ports without the line', async () => {
      write('rabbit_cluster_network: 192.0.2.0/24');
      const warnings = warningsOf(await run('site.ts', '--check')).join('\n');
      for (const ports of ['4369, 25672, 15672, 15692', '8100'])
        assert.ok(warnings.includes(`private ports of hadoop001 to all addresses (${ports})`), warnings);
      write(LINE, 'rabbit_cluster_network: 192.0.2.0/24');
    });

    it('gives two brokers the standard failover, and three the fast one again', async () => {
      const [, , last] = BROKERS;
      await underApplication(() => run('scale-in.ts', '--node', last));
      assert.deepEqual(await brokerSettings(BROKERS.slice(0, 2)), Array(2).fill('{60,true}'));
      assertUnchanged(await run('site.ts'));
      await underApplication(() => run('scale-out.ts', '--node', last));
      assert.deepEqual(await brokerSettings(), Array(3).fill('{3,true}'));
      assertUnchanged(await run('site.ts'));
    });
  });

describe("raising the defaults of init's inventory from 0.4 @full", function () {
  this.timeout('15m');
  const POLICY = `rabbit_entities_policies:
  - { name: orders-limit, pattern: '^orders', apply_to: queues, priority: 5, definition: { max-length: 1000 } }\n`;

  before(async () => {
    await describeHosts('trixie', BROKERS);
    await setInventory(`${POLICY}rabbit_defaults: '0.4'`);
    await succeeds('site.ts');
  });
  after(remove);

  it('restarts and reloads nothing, and loses no message', async () => {
    const files = () => onBrokers('cat /etc/keepalived/keepalived.conf /etc/haproxy/haproxy.cfg || :');
    const before = await files();
    await setInventory(POLICY);
    const { reconnects } = await underApplication(() => succeeds('site.ts'));
    assert.deepEqual([await starts(), reconnects, await files()], [[1, 1, 1], 0, before]);
    assertUnchanged(await succeeds('site.ts'));
  });
});
