import { defineParametricPlaybook } from 'ts-play';
import { migrationPlays, rabbitMigrate } from 'ts-play/operations/rabbit-migrate';
import { featureFlags } from 'ts-play/operations/rabbit-upgrade';
import { policiesAfterMigration } from 'ts-play/roles/ha-policy';

/** Replaces classic queues with quorum queues. */
export default defineParametricPlaybook({
  name: 'migrate-queues',
  description:
    'Replaces durable classic queues with quorum queues, one virtual host at a time. --check only prints the report. If the run is interrupted, run it again to continue.',
  examples: ['-i inventory.yml --check', '-i inventory.yml --vhost shop'],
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
