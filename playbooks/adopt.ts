import { definePlaybook } from 'ts-play';
import { rabbitAdopt } from 'ts-play/roles/rabbit-adopt';

/** Prints an inventory for an existing cluster. */
export default definePlaybook({
  name: 'adopt',
  description: 'Prints an inventory for a cluster that ts-play did not build. It changes nothing.',
  examples: ['-i mq1,mq2,mq3 -u root > inventory.yml'],
  printsReports: true,
  plays: [{ name: 'adopt', hosts: 'all', become: true, roles: [rabbitAdopt()] }],
});
