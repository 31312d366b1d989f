import type { VarsSchema } from 'ts-play';

/** The variables in group_vars. ts-play validates them before it connects, and derives their types. */
export const vars = {
  type: 'object',
  additionalProperties: false,
  required: ['app_port', 'balancer_hosts', 'db_address', 'db_clients', 'db_password'],
  properties: {
    app_port: { type: 'integer', minimum: 1024, maximum: 65535 },
    balancer_hosts: { type: 'array', items: { type: 'string' } },
    db_address: { type: 'string' },
    db_clients: { type: 'string' },
    db_password: { type: 'string', format: 'secret' },
  },
} as const satisfies VarsSchema;
