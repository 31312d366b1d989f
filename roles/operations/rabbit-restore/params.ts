import type { VarsSchema } from '../../../lib/index.ts';

export const params = {
  type: 'object',
  additionalProperties: false,
  properties: {
    from: {
      type: 'string',
      minLength: 1,
      description: 'A backup file on the controller, or a directory whose newest backup is restored.',
    },
    file: {
      type: 'string',
      pattern: '^[^/]+$|^/.+',
      description:
        'The backup to restore: a file name in `/var/lib/ts-play/rabbitmq/definitions`, or a path on a host. If `from` is set, give a file name in the `from` directory. Default: the newest.',
    },
    changed: {
      type: 'boolean',
      default: false,
      description: 'Also restore objects that exist with different values, such as passwords and policies.',
    },
    other_cluster: {
      type: 'boolean',
      default: false,
      description: 'Accept definitions of another cluster, for example after all brokers were built again.',
    },
  },
} as const satisfies VarsSchema;
