import type { VarsSchema } from '../../../lib/index.ts';

export const params = {
  type: 'object',
  additionalProperties: false,
  required: ['node'],
  properties: {
    node: {
      type: 'string',
      minLength: 1,
      replaces: ['rabbit_leave_host'],
      description:
        'The host to remove, by its name in the inventory. The play must run on the remaining hosts only.',
    },
    lose: {
      type: 'array',
      items: { type: 'string' },
      default: [],
      description: 'Queues that exist only on the broker being removed, and that you agree to lose.',
    },
    proxy_group: {
      type: 'string',
      default: 'proxies',
      description: 'The inventory group of the proxies.',
    },
  },
} as const satisfies VarsSchema;
