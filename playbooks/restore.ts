import { defineParametricPlaybook } from 'ts-play';
import { rabbitRestore } from 'ts-play/operations/rabbit-restore';

/**
 * Puts back queues, users, policies and so on that are missing since a playbook has saved the definitions. `--check` only lists them.
 * With `--from`, the definitions are those of `backup.ts`.
 */
export default defineParametricPlaybook({
  name: 'restore',
  params: rabbitRestore.params,
  make: ({ params }) => ({
    lock: { name: 'rabbitmq', hosts: 'brokers' },
    plays: [{ name: 'restore', hosts: 'brokers', become: true, roles: [rabbitRestore(params)] }],
  }),
});
