import type { VarsSchema } from '../../lib/index.ts';
import { formerly } from '../domain/formerly.ts';

export const vars = {
  type: 'object',
  additionalProperties: false,
  properties: {
    ...formerly('status_', 'rabbit_status_', {
      rabbit_status_proxies: {
        type: 'string',
        default: 'proxies',
        description: 'The inventory group of the proxies.',
      },
      rabbit_status_queue_limits: {
        type: 'boolean',
        default: false,
        description:
          'Also list the queues that can grow until the disk is full: queues without a maximum length or size.',
      },
    }),
    rabbit_status_clients: {
      type: 'string',
      description: 'The group whose hosts try to connect as clients do. Default: all brokers and proxies.',
    },
    rabbit_status_accept: {
      type: 'array',
      items: { type: 'string', enum: ['cluster', 'queues', 'address'] },
      default: [],
      description:
        'Single points of failure that are accepted and not reported as problems: `cluster`, `queues`, `address`.',
    },
  },
} as const satisfies VarsSchema;
