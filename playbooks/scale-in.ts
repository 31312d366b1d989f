import { defineParametricPlaybook, type Inventory, moveHost, type Play } from 'ts-play';
import { anotherProxyIsReady, proxyLeave } from 'ts-play/operations/proxy-leave';
import {
  inventoryPlay,
  mayLeave,
  noNewClients,
  queueTable,
  rabbitLeave,
} from 'ts-play/operations/rabbit-leave';
import { haPolicy } from 'ts-play/roles/ha-policy';
import { haproxyUpdate } from 'ts-play/roles/haproxy-build';
import { keepalivedBuild } from 'ts-play/roles/keepalived-build';
import { rabbitPartitions } from 'ts-play/roles/rabbit-config';
import { rabbitPorts, withOptionalProxies } from 'ts-play/roles/rabbit-join';

/** Removes a broker or proxy. */
export default defineParametricPlaybook({
  name: 'scale-in',
  description:
    'Removes a host from the cluster, whether or not the host still runs, and then updates the inventory file. It fails before the first change if data could be lost. If the run is interrupted, run it again to continue.',
  examples: ['-i inventory.yml --node mq4'],
  params: {
    type: 'object',
    additionalProperties: false,
    required: ['node'],
    properties: {
      node: {
        ...rabbitLeave.params.properties.node,
        description: 'The broker or proxy to remove, by its name in the inventory.',
      },
      lose: rabbitLeave.params.properties.lose,
    },
  },
  make({ params: { node, lose }, inventory, write }) {
    const isIn = (group: string) => inventory.groups.get(group)?.includes(node) ?? false;
    const isProxy = isIn('proxies');
    const isBroker = isIn('brokers') || !isProxy;
    refuseLast(inventory, node);
    refuseReferenced(inventory, node);
    // A user who edited the inventory first would hide that the host is a proxy.
    const orByHand = true;
    const outOfProxies =
      isProxy && isBroker ? moveHost(inventory, node, { from: 'proxies', orByHand }) : undefined;
    const edit = moveHost(outOfProxies ?? inventory, node, {
      from: isBroker ? 'brokers' : 'proxies',
      to: 'spares',
      orByHand,
    });
    const table = queueTable();
    // Each play depends on the previous ones, most of all the change of the inventory file.
    const all = { become: true, anyErrorsFatal: true };
    // A broker can be removed while no proxy is reachable.
    const onProxies = { ...all, hosts: 'proxies', allow: ['failed-play'] } as const;
    const proxyPlay: Play = {
      name: 'virtual address',
      hosts: 'proxies',
      ...all,
      gates: [anotherProxyIsReady],
      roles: [proxyLeave({ host: node })],
    };
    const brokerPlays: readonly Play[] = [
      { name: 'clients', ...onProxies, roles: [noNewClients(node)] },
      {
        name: 'node',
        hosts: 'brokers',
        ...all,
        roles: [rabbitLeave({ node, lose }), table.after],
      },
    ];
    // Before the run, the leaving proxy may have the virtual address, and it is no host of that play.
    const proxyRoles = [
      haproxyUpdate(),
      ...(isProxy ? [keepalivedBuild({ keepalived_vips_in_use: 'take' })] : []),
    ];
    return {
      inventory: reaching(edit.inventory, inventory, node),
      lock: { name: 'rabbitmq', hosts: `brokers,${node}` },
      plays: withOptionalProxies(inventory, [
        {
          name: 'before',
          hosts: 'brokers',
          ...all,
          gates: isBroker ? [mayLeave(node, lose)] : [],
          roles: [table.before],
        },
        ...(isProxy ? [proxyPlay] : []),
        ...(isBroker ? brokerPlays : []),
        { name: 'proxies', ...onProxies, roles: proxyRoles },
        ...(isBroker
          ? [
              {
                name: 'policy',
                hosts: 'brokers',
                ...all,
                roles: [rabbitPartitions(), haPolicy(), rabbitPorts()],
              },
            ]
          : []),
        inventoryPlay(edit, { write }),
      ]),
    };
  },
});

/** The new groups, but with the host's old variables: its login may come from the group that it leaves. */
function reaching(after: Inventory, before: Inventory, node: string): Inventory {
  const host = before.hosts.get(node);
  return host === undefined ? after : { ...after, hosts: new Map([...after.hosts, [node, host]]) };
}

function refuseLast({ groups }: Inventory, node: string): void {
  for (const group of ['brokers', 'proxies']) {
    if (groups.get(group)?.join() === node) throw new Error(`${node} is the last host of the group ${group}`);
  }
}

/** Refuses if a variable of another host names the host that leaves: it would be wrong afterwards. */
function refuseReferenced({ groups, hosts }: Inventory, node: string): void {
  for (const name of groups.get('brokers') ?? []) {
    for (const variable of ['rabbit_seed', 'erlang_cookie_seed']) {
      if (name !== node && hosts.get(name)?.vars[variable] === node) {
        throw new Error(`${variable} of ${name} is ${node}: set it to another host first`);
      }
    }
  }
}
