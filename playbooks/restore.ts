import { defineParametricPlaybook } from 'ts-play';
import { rabbitRestore } from 'ts-play/operations/rabbit-restore';

/** Restores saved definitions. */
export default defineParametricPlaybook({
  name: 'restore',
  description:
    'Restores missing queues, users, policies and other definitions, from a backup or from the copy that an earlier playbook saved on the brokers. --check only lists them.',
  examples: ['-i inventory.yml --from backups --check', '-i inventory.yml --from backups'],
  params: rabbitRestore.params,
  make: ({ params }) => ({
    lock: { name: 'rabbitmq', hosts: 'brokers' },
    plays: [{ name: 'restore', hosts: 'brokers', become: true, roles: [rabbitRestore(params)] }],
  }),
});
