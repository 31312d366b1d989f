import type { VarsOf, VarsSchema } from '../../../lib/index.ts';
import { reportParams } from '../../domain/migration/report/gate.ts';

export const params = {
  type: 'object',
  additionalProperties: false,
  properties: {
    ...reportParams,
    shortest_pause: {
      type: 'boolean',
      default: false,
      description:
        'Switch clients to the new cluster before moving the queued messages. Message order is not preserved.',
    },
    back: {
      type: 'boolean',
      default: false,
      description:
        'Roll back an unfinished migration. This is possible until a proxy sends clients to the new cluster.',
    },
  },
} as const satisfies VarsSchema;

export type Params = VarsOf<typeof params>;
