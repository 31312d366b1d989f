import { defineParametricPlaybook, parallel, type RoleUse } from 'ts-play';
import { erlangCookie } from 'ts-play/roles/erlang-cookie';
import { haPolicy } from 'ts-play/roles/ha-policy';
import { haproxyBuild, haproxySource } from 'ts-play/roles/haproxy-build';
import { keepalivedBuild, keepalivedSource } from 'ts-play/roles/keepalived-build';
import { rabbitClients } from 'ts-play/roles/rabbit-clients';
import { rabbitConfig, rabbitLastRestarts, rabbitRestarts } from 'ts-play/roles/rabbit-config';
import { rabbitEntities, rabbitVhosts } from 'ts-play/roles/rabbit-entities';
import { rabbitJoin, withOptionalProxies } from 'ts-play/roles/rabbit-join';
import { rabbitLeftovers } from 'ts-play/roles/rabbit-leftovers';

/** The roles that make a host a broker, in their order. Every playbook that adds a broker uses them, so that all brokers are alike. */
export function brokerRoles({ allowPartial = false } = {}): readonly RoleUse[] {
  return [
    erlangCookie(),
    // Changes rabbitmq.conf only if the inventory sets something in it.
    rabbitConfig(),
    rabbitJoin(allowPartial ? { rabbit_allow_partial: true } : {}),
    // The policy needs its virtual host, and applies to queues that are declared after it.
    rabbitVhosts(),
    haPolicy(),
    // Only now are members back that were stopped or had lost their disk.
    rabbitRestarts(),
    rabbitEntities(),
  ];
}

/** The brokers can be maintained while no proxy is available. */
const onProxies = { hosts: 'proxies', become: true, allow: ['failed-play'] } as const;

/** Builds or updates a highly available RabbitMQ cluster. */
export default defineParametricPlaybook({
  name: 'site',
  description:
    'Builds or updates a highly available RabbitMQ cluster behind HAProxy and Keepalived. All brokers are checked before any host is changed.',
  examples: ['-i inventory.yml --check --diff', '-i inventory.yml', '-i inventory.yml --role ha-policy'],
  params: {
    type: 'object',
    additionalProperties: false,
    properties: {
      allow_partial: {
        type: 'boolean',
        default: false,
        description: 'Allow changes to a degraded cluster. Nodes that are cut off miss the changes.',
      },
    },
  },
  make: ({ params, inventory }) => ({
    // No other run may add, remove or restart brokers meanwhile: this run would repair what is drained or stopped for a moment.
    lock: { name: 'rabbitmq', hosts: 'brokers' },
    plays: withOptionalProxies(inventory, [
      // The sources compile while the brokers join.
      ...parallel(
        {
          name: 'brokers',
          hosts: 'brokers',
          become: true,
          // The proxies need the result.
          anyErrorsFatal: true,
          roles: brokerRoles({ allowPartial: params.allow_partial }),
        },
        { name: 'haproxy source', ...onProxies, roles: [haproxySource()] },
        { name: 'keepalived source', ...onProxies, roles: [keepalivedSource()] },
      ),
      { name: 'proxies', ...onProxies, roles: [haproxyBuild(), keepalivedBuild()] },
      // For a setting that both sides share, such as the PROXY protocol, half of the brokers change before the proxies, and the others now.
      { name: 'last restarts', hosts: 'brokers', become: true, roles: [rabbitLastRestarts()] },
      // Only now does no host need an old plugin, port or certificate.
      { name: 'leftovers', hosts: 'brokers:proxies', become: true, roles: [rabbitLeftovers()] },
      { name: 'clients', hosts: 'brokers:proxies', become: true, roles: [rabbitClients()] },
    ]),
  }),
});
