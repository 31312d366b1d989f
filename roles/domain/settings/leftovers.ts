import type { RoleSettings, VarsOf, VarsSchema } from '../../../lib/index.ts';

export const vars = {
  type: 'object',
  additionalProperties: false,
  properties: {
    rabbit_leftovers_keep: {
      type: 'boolean',
      default: false,
      description:
        'Keep resources that ts-play created but the inventory no longer lists, and do not report them.',
    },
    rabbit_leftovers_owner: {
      type: 'string',
      pattern: '^[0-9A-Za-z][0-9A-Za-z._-]*$',
      description:
        'The name under which this inventory records the resources that it creates. A run removes only resources that have this name. `init` generates a unique name.',
    },
    rabbit_leftovers_broker_group: {
      type: 'string',
      default: 'brokers',
      description: 'The inventory group of the brokers.',
    },
    rabbit_leftovers_proxy_group: {
      type: 'string',
      default: 'proxies',
      description: 'The inventory group of the proxies.',
    },
  },
} as const satisfies VarsSchema;

export type Vars = VarsOf<typeof vars>;

export const leftoversSettings = {
  name: 'rabbit-leftovers',
  prefix: 'rabbit_leftovers_',
  vars,
} as const satisfies RoleSettings<typeof vars>;
