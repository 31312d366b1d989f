import { defineParametricPlaybook, type Gate } from 'ts-play';
import { noPartition, rabbitStop } from 'ts-play/operations/rabbit-stop';

/** Stops the whole cluster. */
export default defineParametricPlaybook({
  name: 'stop-cluster',
  description: 'Stops the whole cluster, one node at a time. start-cluster.ts starts it again.',
  examples: ['-i inventory.yml'],
  params: {
    type: 'object',
    additionalProperties: false,
    properties: {
      ...rabbitStop.params.properties,
      force: {
        type: 'boolean',
        default: false,
        description: 'Stop the cluster even during a network partition.',
      },
    },
  },
  make: ({ params: { force, ...params } }) => {
    const gates: readonly Gate[] = force ? [] : [noPartition];
    return {
      lock: { name: 'rabbitmq', hosts: 'brokers' },
      plays: [{ name: 'stop', hosts: 'brokers', become: true, gates, roles: [rabbitStop(params)] }],
    };
  },
});
