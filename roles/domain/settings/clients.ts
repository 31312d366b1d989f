import type { RoleSettings, VarsSchema } from '../../../lib/index.ts';

const vars = {
  type: 'object',
  additionalProperties: false,
  properties: {
    rabbit_clients_login: {
      type: 'boolean',
      default: true,
      description: 'Whether the client check logs in. If false, it disconnects before sending a password.',
    },
    rabbit_clients_user: {
      type: 'string',
      minLength: 1,
      description: 'An existing user that the check logs in as. Default: `rabbit_admin_user`.',
    },
    rabbit_clients_password: {
      type: 'string',
      format: 'secret',
      minLength: 1,
      description: 'The password of `rabbit_clients_user`.',
    },
    rabbit_clients_within: {
      type: 'integer',
      minimum: 0,
      default: 30,
      description: 'Seconds to retry a failing client check before the run fails.',
    },
    rabbit_clients_tls_names: {
      type: 'array',
      items: { type: 'string', pattern: '^[0-9A-Za-z:_][0-9A-Za-z.:_-]*$' },
      default: [],
      description:
        "The names or addresses that clients with TLS connect to. The proxies' certificate must be valid for each.",
    },
  },
} as const satisfies VarsSchema;

export const clientsSettings = {
  name: 'rabbit-clients',
  prefix: 'rabbit_clients_',
  vars,
} as const satisfies RoleSettings<typeof vars>;
