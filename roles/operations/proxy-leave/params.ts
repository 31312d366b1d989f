import type { VarsSchema } from '../../../lib/index.ts';
import { replacing } from '../../domain/formerly.ts';

export const params = {
  type: 'object',
  additionalProperties: false,
  required: ['host'],
  properties: replacing(['proxy_leave_'], {
    host: {
      type: 'string',
      minLength: 1,
      description:
        'The proxy to remove, by its name in the inventory. The play must run on the remaining hosts only.',
    },
  }),
} as const satisfies VarsSchema;
