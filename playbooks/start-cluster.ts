import { defineParametricPlaybook } from 'ts-play';
import { rabbitStart } from 'ts-play/operations/rabbit-start';

/** Starts a stopped cluster. */
export default defineParametricPlaybook({
  name: 'start-cluster',
  description:
    'Starts all nodes of a stopped cluster. It starts no node if the nodes would wait for a lost node.',
  examples: ['-i inventory.yml'],
  params: rabbitStart.params,
  make: ({ params }) => ({
    lock: { name: 'rabbitmq', hosts: 'brokers' },
    plays: [{ name: 'start', hosts: 'brokers', become: true, roles: [rabbitStart(params)] }],
  }),
});
