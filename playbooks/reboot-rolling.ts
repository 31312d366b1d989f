import { defineParametricPlaybook } from 'ts-play';
import { rabbitReboot, rebootRolling } from 'ts-play/operations/rabbit-reboot';

/**
 * Reboots the brokers and proxies that need it, one at a time. Each host first loses the virtual IP and its clients. An interrupted
 * run can be repeated: it continues with the remaining hosts.
 */
export default defineParametricPlaybook({
  name: 'reboot-rolling',
  params: rabbitReboot.params,
  make: ({ params, inventory }) => rebootRolling(inventory, params),
});
