import { definePlaybook } from 'ts-play';
import { rabbitStatus } from 'ts-play/roles/rabbit-status';

/** Shows the state of the cluster and its problems. */
export default definePlaybook({
  name: 'status',
  description: 'Shows the state of the cluster and its problems. It changes nothing.',
  examples: ['-i inventory.yml', '-i inventory.yml --output json'],
  plays: [{ name: 'status', hosts: 'brokers', become: true, roles: [rabbitStatus()] }],
});
