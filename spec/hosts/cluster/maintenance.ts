import assert from 'node:assert/strict';
import { BROKERS, mainPids, untilBackendsUp, vipHolder } from '../support/cluster.ts';
import { assertDrained, DRAINED } from '../support/drain.ts';
import { on } from '../support/lab.ts';
import { underApplication } from '../support/load/load.ts';
import { assertAsPredicted, assertUnchanged } from '../support/outcomes.ts';
import { assertAllInService } from '../support/rolling.ts';
import { assertMembers, succeeds } from './project.ts';

const onBrokers = (script: string) => Promise.all(BROKERS.map((host) => on(host, script)));

/** Adds tests of the playbooks that take hosts out of service and return them. */
export function describeMaintenance(): void {
  describe('loses no message in maintenance:', () => {
    it('drain.ts and undrain.ts', async () => {
      await underApplication(async (confirms) => {
        await succeeds('drain.ts', '--node', DRAINED);
        await assertDrained();
        await confirms();
        assertUnchanged(await succeeds('site.ts'));
        await succeeds('undrain.ts', '--node', DRAINED);
      });
      await assertAllInService();
    });

    it('restart-rolling.ts', async () => {
      const before = await mainPids('rabbitmq-server', BROKERS);
      await underApplication(() => succeeds('restart-rolling.ts'));
      const after = await mainPids('rabbitmq-server', BROKERS);
      for (const [index, host] of BROKERS.entries()) assert.notEqual(after[index], before[index], host);
      await assertAllInService();
    });

    it('reboot-rolling.ts for the host with the virtual IP', async () => {
      const boots = () => onBrokers('cat /proc/sys/kernel/random/boot_id');
      const [holder, before] = [await vipHolder(), await boots()];
      await underApplication(() => succeeds('reboot-rolling.ts', '--always', '--limit', holder));
      const after = await boots();
      assert.deepEqual(
        BROKERS.filter((_, index) => after[index] !== before[index]),
        [holder],
      );
      await assertAllInService();
    });

    it('stop-cluster.ts and start-cluster.ts', async () => {
      const stopAndStart = async () => {
        const predicted = await succeeds('stop-cluster.ts', '--check');
        assertAsPredicted(await succeeds('stop-cluster.ts'), predicted);
        assert.deepEqual(
          await onBrokers('systemctl is-active rabbitmq-server || :'),
          Array(3).fill('inactive'),
        );
        await succeeds('start-cluster.ts');
      };
      // Clients wait for as long as the cluster is stopped.
      await underApplication(stopAndStart, { maxWait: 300 });
      await assertMembers(BROKERS);
      await untilBackendsUp();
      assertUnchanged(await succeeds('start-cluster.ts'));
    });
  });
}
