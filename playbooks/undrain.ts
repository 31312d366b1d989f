import { defineParametricPlaybook } from 'ts-play';
import { onNode, rabbitUndrain } from 'ts-play/operations/rabbit-drain';
import { rabbitClients } from 'ts-play/roles/rabbit-clients';

/** Returns a drained host to service. */
export default defineParametricPlaybook({
  name: 'undrain',
  description: 'Returns a drained broker or proxy to service. If it fails its tests, it stays drained.',
  examples: ['-i inventory.yml --node mq2'],
  params: rabbitUndrain.params,
  make: ({ params, inventory }) => onNode(inventory, params, [rabbitUndrain(params), rabbitClients()]),
});
