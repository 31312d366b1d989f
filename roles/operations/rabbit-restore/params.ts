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
        'The definitions to restore: a name in `/var/lib/ts-play/rabbitmq/definitions`, or a path on a host. With `from`, it is a file name in that directory. Default: the newest.',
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
