import { defineParametricPlaybook } from 'ts-play';
import { migrationPlays, rabbitMigrate } from 'ts-play/operations/rabbit-migrate';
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
    plays: migrationPlays(params, [policiesAfterMigration()]),
  }),
});
