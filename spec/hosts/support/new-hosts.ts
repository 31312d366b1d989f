import assert from 'node:assert/strict';
import { copyFileSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { labPaths } from '../../../lib/connection/lab/paths.ts';
import { packageRoot } from '../../../lib/util/package.ts';
import { until } from '../../support/polling.ts';
import { BROKERS, type ClusterStatus, rabbit } from './cluster.ts';
import { INVENTORY, LAB, lab, on, type Played, play, troubles } from './lab.ts';
import { assertAsPredicted, assertUnchanged } from './outcomes.ts';
import {
  assertBecomes,
  type Configuration,
  clusterConfiguration,
  configurationOf,
  settledConfiguration,
} from './walk/configuration.ts';

const [FIRST, , LAST] = BROKERS;
const SPARE = 'hadoop004';
/** What the brokers of these tests have in addition to spec/hosts/support/inventory.yml. */
export const MORE = {
  rabbit_entities_plugins: ['rabbitmq_shovel'],
  rabbit_config_settings: { heartbeat: '30' },
  rabbit_nofile: 15_000,
};
const ROTATED = ['-e', 'rabbit_admin_password=the-rotated-word'];

/** Adds tests of a replaced and an added broker, for a lab on which site.ts has built the cluster with {@link MORE}. The added one stays. */
export function describeNewHosts(): void {
  describe('a new host', () => {
    let inventory = '';
    before(() => {
      inventory = join(mkdtempSync(join(tmpdir(), 'ts-play-new-hosts-')), 'inventory.yml');
      copyFileSync(INVENTORY, inventory);
    });
    after(() => rmSync(dirname(inventory), { recursive: true }));

    async function ends(code: number, name: string, ...args: readonly string[]): Promise<Played> {
      const playbook = join(packageRoot, 'playbooks', name);
      const played = await play(playbook, ['-e', JSON.stringify(MORE), ...args], { inventory });
      assert.equal(played.code, code, `${name}: ${troubles(played)}`);
      return played;
    }
    const boot = async (host: string, count: number) => {
      await lab('up', '--hosts', String(count));
      await on(host, 'timeout 120 systemctl is-system-running --wait');
    };

    it('that replaces the first broker is as the lost one was', async () => {
      await on(LAST, 'rabbitmqctl -q add_vhost gone');
      await ends(0, 'site.ts', '-e', '{"rabbit_entities_vhosts_absent": ["gone"]}');
      const before = await settledConfiguration(BROKERS);
      await lab('kill', FIRST);
      rmSync(dirname(labPaths(LAB).host(FIRST).upper), { recursive: true });
      await until(
        () => rabbit<ClusterStatus>(LAST, 'cluster_status').catch(() => undefined),
        (status) => status?.running_nodes.length === 2,
        180,
      );
      await boot(FIRST, 3);
      await ends(0, 'site.ts');
      await assertBecomes(() => clusterConfiguration(BROKERS), before);
      assertUnchanged(await ends(0, 'site.ts'));
      await ends(0, 'status.ts');
    });

    it('lets restore.ts find what was saved before the loss', async () => {
      await ends(0, 'restore.ts');
      assert.match(await on(FIRST, 'rabbitmqctl -q list_vhosts'), /^gone$/m);
      await on(FIRST, 'rabbitmqctl -q delete_vhost gone');
    });

    it('has the record of the password, which is enough to rotate it', async () => {
      for (const host of BROKERS.slice(1)) await on(host, 'rm -r /var/lib/ts-play/rabbitmq/passwords');
      const predicted = await ends(0, 'site.ts', ...ROTATED, '--check');
      assertAsPredicted(await ends(0, 'site.ts', ...ROTATED), predicted);
      await on(LAST, 'printf the-rotated-word | rabbitmqctl -q authenticate_user admin');
      await ends(0, 'site.ts');
    });

    it('that scale-out.ts adds is like a broker of site.ts', async () => {
      await boot(SPARE, 4);
      await ends(0, 'scale-out.ts', '--node', SPARE);
      const alike: Configuration = JSON.parse(
        JSON.stringify(await configurationOf(LAST))
          .replaceAll(LAST, SPARE)
          .replaceAll('192.0.2.13', '192.0.2.14'),
      );
      await assertBecomes(() => configurationOf(SPARE), alike);
      assertUnchanged(await ends(0, 'site.ts'));
    });

    it('is named by status.ts if it differs from the others', async () => {
      const accept = ['-e', '{"rabbit_status_accept": ["cluster", "queues"]}'];
      assert.doesNotMatch((await ends(0, 'status.ts', ...accept)).stdout, /the brokers differ|the plugin/);
      await on(SPARE, 'rabbitmq-plugins -q disable rabbitmq_shovel');
      await on(SPARE, "rabbitmqctl -q eval 'application:set_env(rabbit, heartbeat, 10).'");
      const { stdout } = await ends(2, 'status.ts', ...accept);
      assert.match(stdout, /the plugin rabbitmq_shovel runs on .*, but not on hadoop004/);
      assert.match(stdout, /the brokers differ in heartbeat: 30 on .*; 10 on hadoop004/);
    });
  });
}
