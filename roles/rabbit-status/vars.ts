import type { VarsSchema } from '../../lib/index.ts';

export const vars = {
  type: 'object',
  additionalProperties: false,
  properties: {
    rabbit_status_proxies: {
      type: 'string',
      default: 'proxies',
      description: 'The inventory group of the proxies.',
    },
    rabbit_status_queue_limits: {
      type: 'boolean',
      default: false,
      description: 'Also list queues without a length or size limit, which can fill the disk.',
    },
    rabbit_status_clients: {
      type: 'string',
      description:
        'The inventory group from which client connections are tested. Default: all brokers and proxies.',
    },
    rabbit_status_accept: {
      type: 'array',
      items: { type: 'string', enum: ['cluster', 'queues', 'address', 'messages'] },
      default: [],
      description:
        'Single points of failure that `status.ts` should not report as problems, and `messages` for queues whose settings can lose or hold up messages.',
    },
  },
} as const satisfies VarsSchema;
