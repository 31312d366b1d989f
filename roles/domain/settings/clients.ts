import type { HostView, RoleSettings, VarsSchema } from '../../../lib/index.ts';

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
        'The names or addresses that clients with TLS connect to. The certificate that serves the virtual IP must be valid for each. Default: the names of the deployed certificate.',
    },
    rabbit_clients_tls_allow_dropped_names: {
      type: 'boolean',
      default: false,
      description:
        'Allow a new certificate for the virtual IP that lacks names of the deployed certificate. Set this variable for one run only.',
    },
  },
} as const satisfies VarsSchema;

export const clientsSettings = {
  name: 'rabbit-clients',
  prefix: 'rabbit_clients_',
  vars,
} as const satisfies RoleSettings<typeof vars>;

/** Whether the deployed certificate of the virtual IP decides which names its renewal needs. */
export function keepsDeployedNames({ setting }: HostView): boolean {
  return (
    setting(clientsSettings, 'rabbit_clients_tls_names').length === 0 &&
    !setting(clientsSettings, 'rabbit_clients_tls_allow_dropped_names')
  );
}
