import type { VarsOf, VarsSchema } from '../../../lib/index.ts';
import { replacing } from '../../domain/replacing.ts';

export const params = {
  type: 'object',
  additionalProperties: false,
  required: ['node'],
  properties: {
    newest: {
      type: 'string',
      description:
        'With `offline`: the available host whose broker ran last. Required only if the disks do not tell.',
    },
    ...replacing(['rabbit_forget_', 'forget_'], {
      node: {
        type: 'string',
        minLength: 1,
        description: 'The node to forget: `rabbit@mq3`, or only its host name.',
      },
      offline: {
        type: 'boolean',
        default: false,
        description:
          'Remove the dead node from a stopped cluster. Use this option if the cluster cannot start without that node. Not supported with Khepri.',
      },
      queues: {
        type: 'boolean',
        default: false,
        description: 'Allow the loss of queues that exist only on the dead node, including their messages.',
      },
    }),
  },
} as const satisfies VarsSchema;

export type Params = VarsOf<typeof params>;
