import { defineParametricPlaybook } from 'ts-play';
import { rabbitReboot, rebootRolling } from 'ts-play/operations/rabbit-reboot';

/** Reboots the hosts one at a time. */
export default defineParametricPlaybook({
  name: 'reboot-rolling',
  description:
    'Reboots the brokers and proxies that need a reboot, one at a time. Each host is drained first. If the run is interrupted, run it again to continue.',
  examples: ['-i inventory.yml', '-i inventory.yml --upgrade'],
  params: rabbitReboot.params,
  make: ({ params, inventory }) => rebootRolling(inventory, params),
});
