import type { VarsSchema } from '../../../lib/index.ts';
import { replacing } from '../../domain/formerly.ts';

export const params = {
  type: 'object',
  additionalProperties: false,
  properties: {
    rejoin: {
      type: 'string',
      description:
        'The hosts on the minority side of a partition, separated by commas. ts-play moves their messages to the majority side, and then restarts the brokers on these hosts.',
    },
    without: {
      type: 'string',
      description:
        'The missing hosts that the brokers wait for or need for a majority, separated by commas. The cluster starts without them, and loses the changes that only these hosts have. Not possible with Khepri.',
    },
    newest: {
      type: 'string',
      description:
        'With `without`: the available host whose broker ran last. Required only if the disks do not tell.',
    },
    ...replacing(['rabbit_start_', 'start_'], {
      within: {
        type: 'integer',
        minimum: 1,
        default: 330,
        description: 'Seconds to wait until the nodes have found each other and started.',
      },
    }),
  },
} as const satisfies VarsSchema;
