import { defineParametricPlaybook } from 'ts-play';
import { onNode, rabbitDrain } from 'ts-play/operations/rabbit-drain';
import { rabbitClients } from 'ts-play/roles/rabbit-clients';

/** Takes a broker or proxy out of service for maintenance. */
export default defineParametricPlaybook({
  name: 'drain',
  description:
    'Takes a broker or proxy out of service, and moves its virtual IPs away. It stays drained after a reboot and after site.ts, until undrain.ts.',
  examples: ['-i inventory.yml --node mq2'],
  params: rabbitDrain.params,
  make: ({ params, inventory }) => onNode(inventory, params, [rabbitDrain(params), rabbitClients()]),
});
