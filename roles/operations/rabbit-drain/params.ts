import type { VarsSchema } from '../../../lib/index.ts';
import { proxyGroupParam } from '../support/proxy-group.ts';

export const params = {
  type: 'object',
  additionalProperties: false,
  required: ['node'],
  properties: {
    node: { type: 'string', minLength: 1, description: 'The broker or proxy, by its name in the inventory.' },
    proxy_group: proxyGroupParam,
  },
} as const satisfies VarsSchema;
