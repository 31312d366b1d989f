import { defineParametricPlaybook, moveHost } from 'ts-play';
import { inventoryPlay, rabbitGrow, readyToGrow } from 'ts-play/operations/rabbit-grow';
import { brokerRoles } from 'ts-play/playbooks/site';
import { haproxyUpdate } from 'ts-play/roles/haproxy-build';
import { rabbitClients } from 'ts-play/roles/rabbit-clients';
import { rabbitLastRestarts } from 'ts-play/roles/rabbit-config';
import { withOptionalProxies } from 'ts-play/roles/rabbit-join';
import { rabbitLeftovers } from 'ts-play/roles/rabbit-leftovers';

/** Adds a broker. */
export default defineParametricPlaybook({
  name: 'scale-out',
  description:
    'Adds a spare host as a broker. It checks that the cluster is healthy, and then updates the inventory file. If the run is interrupted, run it again to continue.',
  examples: ['-i inventory.yml --node mq4'],
  params: rabbitGrow.params,
  make({ params, inventory, write }) {
    const { node } = params;
    // No clients for a node that did not join.
    const all = { become: true, anyErrorsFatal: true };
    const edit = moveHost(inventory, node, { from: 'spares', to: 'brokers' });
    return {
      inventory: edit.inventory,
      lock: { name: 'rabbitmq', hosts: 'brokers' },
      plays: withOptionalProxies(inventory, [
        { name: 'before', hosts: 'brokers', ...all, gates: [readyToGrow(node)] },
        { ...inventoryPlay(edit, { write }), anyErrorsFatal: true },
        { name: 'brokers', hosts: 'brokers', ...all, roles: brokerRoles() },
        { name: 'queues', hosts: 'brokers', ...all, roles: [rabbitGrow(params)] },
        // Last, so that the node gets clients only after it has its queue members.
        { name: 'proxies', hosts: 'proxies', ...all, allow: ['failed-play'], roles: [haproxyUpdate()] },
        { name: 'last restarts', hosts: 'brokers', ...all, roles: [rabbitLastRestarts()] },
        { name: 'leftovers', hosts: 'brokers:proxies', ...all, roles: [rabbitLeftovers()] },
        { name: 'clients', hosts: 'brokers:proxies', ...all, roles: [rabbitClients()] },
      ]),
    };
  },
});
