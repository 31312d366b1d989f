import type { VarsSchema } from '../../../lib/index.ts';
import { replacing } from '../../domain/formerly.ts';
import { STOP_RECORD } from '../../domain/rabbitmq/states/start-conditions.ts';

export const params = {
  type: 'object',
  additionalProperties: false,
  properties: replacing(['rabbit_stop_', 'stop_'], {
    record: {
      type: 'string',
      pattern: '^/.+',
      default: STOP_RECORD,
      description: 'The file on each host that records the stop order.',
    },
  }),
} as const satisfies VarsSchema;
