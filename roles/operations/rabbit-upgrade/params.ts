import type { VarsSchema } from '../../../lib/index.ts';
import { replacing } from '../../domain/formerly.ts';
import { proxyGroupParam } from '../support/proxy-group.ts';

export const params = {
  type: 'object',
  additionalProperties: false,
  properties: replacing(['rabbit_upgrade_', 'upgrade_'], {
    version: {
      type: 'string',
      pattern: '^[0-9A-Za-z.:+~-]+$',
      description:
        "The version to upgrade to: a RabbitMQ version or a full package version. Default: the newest that the inventory allows in the host's package lists.",
    },
    packages: {
      type: 'array',
      items: { type: 'string' },
      minItems: 1,
      default: ['rabbitmq-server'],
      description:
        'The packages to upgrade. List RabbitMQ first. The other packages, such as Erlang, get their newest version.',
    },
    proxy_group: proxyGroupParam,
  }),
} as const satisfies VarsSchema;
