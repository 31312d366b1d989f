import type { VarsSchema } from '../../../lib/index.ts';
import { proxyGroupParam } from '../support/proxy-group.ts';

export const params = {
  type: 'object',
  additionalProperties: false,
  properties: {
    always: {
      type: 'boolean',
      default: false,
      description: 'Reboot every host, not only the hosts that need a reboot.',
    },
    upgrade: {
      type: 'boolean',
      default: false,
      description: "Install the system's updates first, except for RabbitMQ and Erlang.",
    },
    within: {
      type: 'integer',
      minimum: 1,
      default: 600,
      description: 'Seconds to wait until a host is up again.',
    },
    anew: {
      type: 'boolean',
      default: false,
      description: 'Start again with the first host, even if an interrupted run could be continued.',
    },
    proxy_group: proxyGroupParam,
  },
} as const satisfies VarsSchema;
