import type { VarsSchema } from '../../../lib/index.ts';
import { reportParams } from '../../domain/migration/report/gate.ts';

export const params = {
  type: 'object',
  additionalProperties: false,
  properties: {
    vhost: {
      type: 'array',
      items: { type: 'string', minLength: 1 },
      default: [],
      description: 'The virtual hosts to migrate, in this order. Default: all.',
    },
    ...reportParams,
    open: {
      type: 'boolean',
      default: false,
      description:
        'End an unfinished migration: let clients connect again, and return the messages to their queues.',
    },
  },
} as const satisfies VarsSchema;
