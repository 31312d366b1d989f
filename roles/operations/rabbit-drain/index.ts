import {
  defineOperation,
  type HostView,
  type Inventory,
  inputError,
  type Lock,
  type Play,
  type RoleUse,
  type VarsOf,
  type VarsSchema,
} from '../../../lib/index.ts';
import { CLUSTER_ROLE } from '../../domain/self-contained-steps.ts';
import { proxyGroupParam } from '../support/proxy-group.ts';
import { drainGates, mayReturn } from './gates.ts';
import { drainSteps, undrainSteps } from './steps.ts';

const params = {
  type: 'object',
  additionalProperties: false,
  required: ['node'],
  properties: {
    node: { type: 'string', minLength: 1, description: 'The broker or proxy, by its name in the inventory.' },
    proxy_group: proxyGroupParam,
  },
} as const satisfies VarsSchema;

type Params = VarsOf<typeof params>;

/**
 * Takes a broker or proxy out of service until you run {@link rabbitUndrain}. For a play on that host, see
 * {@link onNode}.
 */
export const rabbitDrain = defineOperation({
  name: 'rabbit-drain',
  ...CLUSTER_ROLE,
  description: 'Takes a broker or proxy out of service for maintenance, and moves its virtual IPs away.',
  params,
  validate,
  gates: ({ node, proxy_group }) => drainGates(node, proxy_group),
  steps: ({ proxy_group }) => drainSteps(proxy_group),
});

/** Tests a drained host and returns it to service. For a play on that host, see {@link onNode}. */
export const rabbitUndrain = defineOperation({
  name: 'rabbit-undrain',
  ...CLUSTER_ROLE,
  description: 'Tests a drained broker or proxy, and returns it to service.',
  params,
  validate,
  gates: ({ node }) => [mayReturn(node)],
  steps: ({ proxy_group }) => undrainSteps(proxy_group),
});

/**
 * A playbook that runs roles on one broker or proxy, under the cluster lock.
 * @throws PlayError `input` for any
 * other host
 */
export function onNode(
  { groups }: Pick<Inventory, 'groups'>,
  { node, proxy_group }: Params,
  roles: readonly RoleUse[],
): { readonly lock: Lock; readonly plays: readonly Play[] } {
  if (proxy_group !== params.properties.proxy_group.default && !groups.has(proxy_group))
    throw inputError(`proxy_group is ${proxy_group}, which is not a group of the inventory`);
  const known = new Set(['brokers', proxy_group].flatMap((group) => groups.get(group) ?? []));
  if (!known.has(node))
    throw inputError(`${node} is neither a broker nor a proxy`, {
      next: `set --node to one of: ${[...known].join(', ')}`,
    });
  return {
    lock: { name: 'rabbitmq', hosts: 'brokers' },
    plays: [{ name: node, hosts: node, become: true, roles }],
  };
}

function validate({ node }: Params, hosts: readonly HostView[]): void {
  if (hosts.some(({ name }) => name !== node))
    throw inputError(`the play must run only on ${node}`, { next: `write hosts: '${node}'` });
}
