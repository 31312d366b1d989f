import { defineParametricPlaybook } from 'ts-play';
import { rabbitRestart, rabbitRolled, rollOver } from 'ts-play/operations/rabbit-restart';

/** Restarts the brokers one at a time. */
export default defineParametricPlaybook({
  name: 'restart-rolling',
  description:
    'Restarts the brokers one at a time. Each broker is drained first. If the run is interrupted, run it again to continue.',
  examples: ['-i inventory.yml'],
  params: {
    type: 'object',
    additionalProperties: false,
    properties: { ...rabbitRolled.params.properties, ...rabbitRestart.params.properties },
  },
  make: ({ params: { anew, proxy_group }, inventory }) =>
    rollOver(inventory, {
      first: { roles: anew ? [rabbitRolled({ anew })] : [] },
      roles: [rabbitRestart({ proxy_group })],
      last: { roles: [rabbitRolled()] },
      proxyGroup: proxy_group,
    }),
});
