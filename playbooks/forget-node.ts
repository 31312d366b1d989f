import { defineParametricPlaybook } from 'ts-play';
import { rabbitForget } from 'ts-play/operations/rabbit-forget';

/** Removes a permanently lost node. */
export default defineParametricPlaybook({
  name: 'forget-node',
  description:
    'Removes a permanently lost node from the cluster. Add --offline if no broker starts because that node is missing.',
  examples: ['-i inventory.yml --node mq3'],
  params: rabbitForget.params,
  make: ({ params }) => ({
    lock: { name: 'rabbitmq', hosts: 'brokers' },
    plays: [{ name: 'forget', hosts: 'brokers', become: true, roles: [rabbitForget(params)] }],
  }),
});
