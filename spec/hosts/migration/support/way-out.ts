import assert from 'node:assert/strict';
import {
  buildEstate,
  ESTATE_QUEUES,
  loseQueues,
  removeEstate,
  untouchedEstate,
  useEstate,
} from './estate.ts';
import { assertTidy, FAULTS, migrationOf, openAfterFaults, openingOf } from './faults.ts';
import { PROGRAM, redefined, runJob, textOf } from './jobs.ts';

/**
 * The tests of `--open`, on a broker that has the plugins for shovels and estates.
 * @param open runs `migrate-queues.ts --open`, and returns its warnings
 */
export function wayOutInPlace(host: string, open: () => Promise<string>): void {
  describe('the way out of a migration in place', () => {
    let expected: readonly string[] = [];
    before(async () => {
      expected = await untouchedEstate(host);
    });

    async function assertWorks(vhost: string): Promise<void> {
      assert.deepEqual(await useEstate(host, vhost), expected);
      await assertTidy(host);
      await removeEstate(host, vhost);
    }

    it('opens after the broker has refused a queue and a policy', async () => {
      // Both quorum queues would have the process name `shop_eu_orders`.
      await textOf(
        host,
        `rabbit_vhost:add(<<"shop">>, <<"spec">>),
{new, _} = rabbit_amqqueue:declare(rabbit_misc:r(<<"shop">>, queue, <<"eu_orders">>), true, false,
  [{<<"x-queue-type">>, longstr, <<"quorum">>}], none, <<"spec">>), ""`,
      );
      await buildEstate(host, 'shop_eu');
      const policy = { name: 'odd', pattern: '', priority: 0, applyTo: 'queues', isOperator: false };
      const migration = migrationOf('shop_eu', ESTATE_QUEUES, [{ ...policy, definition: { unknown: 1 } }]);
      assert.match(await runJob(host, PROGRAM, migration), /refuses the queue orders on shop_eu.*is closed/s);
      const warnings = await open();
      assert.match(warnings, /the queue orders on shop_eu is a classic queue again/);
      assert.match(warnings, /refuses the policy odd on shop_eu/);
      await assertWorks('shop_eu');
      await removeEstate(host, 'shop');
    });

    it('opens again after a queue has gone whose messages still wait', async () => {
      await buildEstate(host, 'late');
      const stopsEarly = redefined('staging:move_back', '(_, _, _) -> job:fail("stop")')(PROGRAM);
      assert.match(await runJob(host, stopsEarly, migrationOf('late', ESTATE_QUEUES)), /^stop.*is closed/s);
      await loseQueues(host, 'late', ['expiring']);
      assert.match(await runJob(host, stopsEarly, openingOf('late')), /^stop.*is open/s);
      await loseQueues(host, 'late', ['orders']);
      assert.equal(await runJob(host, PROGRAM, openingOf('late')), 'done');
      await assertWorks('late');
    });

    it('works after the broker has died at a change', async () => {
      const deaths = await openAfterFaults(host, expected, FAULTS ? 1 : 17, FAULTS || 22);
      console.log(`      ${deaths} migrations have died`);
      assert.ok(deaths >= 2);
    });
  });
}
