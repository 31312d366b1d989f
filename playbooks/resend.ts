import { defineParametricPlaybook } from 'ts-play';
import { rabbitResend } from 'ts-play/operations/rabbit-resend';

/** Sends parked messages again. */
export default defineParametricPlaybook({
  name: 'resend',
  description:
    'Sends parked messages back to their queues, and dead letters that matched no binding through their exchange again. --check counts them.',
  examples: ['-i inventory.yml --check', '-i inventory.yml --vhost / --queue orders'],
  params: rabbitResend.params,
  make: ({ params }) => ({
    lock: { name: 'rabbitmq', hosts: 'brokers' },
    plays: [{ name: 'resend', hosts: 'brokers', become: true, roles: [rabbitResend(params)] }],
  }),
});
