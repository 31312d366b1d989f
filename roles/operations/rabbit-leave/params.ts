import type { VarsSchema } from '../../../lib/index.ts';

export const params = {
  type: 'object',
  additionalProperties: false,
  required: ['node'],
  properties: {
    node: {
      type: 'string',
      minLength: 1,
      formerly: ['rabbit_leave_host'],
      description: 'The host to remove, by its name in the inventory. It must not be a host of the play.',
    },
    lose: {
      type: 'array',
      items: { type: 'string' },
      default: [],
      description: 'Queues whose loss you accept, because only this host has a copy.',
    },
    proxy_group: {
      type: 'string',
      default: 'proxies',
      description: 'The inventory group of the proxies.',
    },
  },
} as const satisfies VarsSchema;
