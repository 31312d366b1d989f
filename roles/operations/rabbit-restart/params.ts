import type { VarsSchema } from '../../../lib/index.ts';
import { replacing } from '../../domain/formerly.ts';
import { proxyGroupParam } from '../support/proxy-group.ts';

export const params = {
  type: 'object',
  additionalProperties: false,
  properties: replacing(['rabbit_restart_', 'restart_'], {
    proxy_group: proxyGroupParam,
  }),
} as const satisfies VarsSchema;
