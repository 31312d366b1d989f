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
      description: 'Switch first, and move the backlog while clients work. New messages overtake it.',
    },
    back: {
      type: 'boolean',
      default: false,
      description:
        'Roll back an unfinished migration before its switch: clients and messages return to the old cluster.',
    },
  },
} as const satisfies VarsSchema;

export type Params = VarsOf<typeof params>;
