import { defineParametricPlaybook } from 'ts-play';
import { rabbitStart } from 'ts-play/operations/rabbit-start';

/** Starts a stopped cluster. */
export default defineParametricPlaybook({
  name: 'start-cluster',
  description:
    'Starts all nodes of a stopped cluster. It starts no node if the nodes would wait for a missing host or have no majority without it, unless --without names that host.',
  examples: ['-i inventory.yml', '-i inventory.yml --without mq3'],
  params: rabbitStart.params,
  make: ({ params }) => ({
    lock: { name: 'rabbitmq', hosts: 'brokers' },
    plays: [{ name: 'start', hosts: 'brokers', become: true, roles: [rabbitStart(params)] }],
  }),
});
