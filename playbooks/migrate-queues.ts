import { defineParametricPlaybook } from 'ts-play';
import { migrationPlays, rabbitMigrate } from 'ts-play/operations/rabbit-migrate';
import { featureFlags } from 'ts-play/operations/rabbit-upgrade';
import { policiesAfterMigration } from 'ts-play/roles/ha-policy';

/**
 * Replaces durable classic queues with quorum queues, one virtual host at a time. `--check` only prints the report. An interrupted
 * run can be repeated: it continues.
 */
export default defineParametricPlaybook({
  name: 'migrate-queues',
  params: rabbitMigrate.params,
  make: ({ params }) => ({
    lock: { name: 'rabbitmq', hosts: 'brokers' },
    plays: [
      ...migrationPlays(params, [policiesAfterMigration()]),
      // The upgrade to 4.x needs them.
      {
        name: 'feature flags',
        hosts: 'brokers',
        become: true,
        tasks: params.open ? [] : [featureFlags({}, { once: true })],
      },
    ],
  }),
});
