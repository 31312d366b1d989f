import type { VarsSchema } from '../../../lib/index.ts';
import { replacing } from '../../domain/formerly.ts';

export const params = {
  type: 'object',
  additionalProperties: false,
  required: ['node'],
  properties: replacing(['rabbit_grow_'], {
    node: {
      type: 'string',
      minLength: 1,
      description: 'The new broker, by its name in the inventory.',
    },
    within: {
      type: 'integer',
      minimum: 1,
      default: 900,
      description: 'Seconds to wait until the new replicas are synchronized.',
    },
    rebalance: {
      type: 'boolean',
      default: true,
      description: 'Rebalance the queue leaders if the new node leads no queue.',
    },
  }),
} as const satisfies VarsSchema;
