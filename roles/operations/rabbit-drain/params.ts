import type { VarsSchema } from '../../../lib/index.ts';

export const params = {
  type: 'object',
  additionalProperties: false,
  required: ['node'],
  properties: {
    node: { type: 'string', minLength: 1, description: 'The broker or proxy, by its name in the inventory.' },
    proxy_group: {
      type: 'string',
      default: 'proxies',
      description: 'The inventory group of the proxies. It may be empty.',
    },
  },
} as const satisfies VarsSchema;
