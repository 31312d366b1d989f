import type { VarsSchema } from '../../../lib/index.ts';

const networks = {
  type: 'array',
  minItems: 1,
  items: { type: 'string', pattern: '^(\\d+(\\.\\d+){3}|[0-9A-Fa-f]*:[0-9A-Fa-f:.]+)(/\\d+)?$' },
} as const;

/** The proxies read them too. */
export const protectionVars = {
  rabbit_firewall: {
    type: 'string',
    enum: ['check', 'manage', 'ignore'],
    default: 'check',
    description:
      'How to handle an active firewalld or ufw. `check`: fail if the firewall blocks the cluster. `manage`: open the ports that the roles need.',
  },
  rabbit_firewall_clients: {
    ...networks,
    description:
      "With `rabbit_firewall: manage`, the addresses or networks that may reach the clients' ports. Default: all.",
  },
  rabbit_firewall_admins: {
    ...networks,
    description:
      'With `rabbit_firewall: manage`, the addresses or networks that may reach the management UI, the metrics ports and the HAProxy stats page. By default, these ports are not opened.',
  },
  rabbit_selinux: {
    type: 'string',
    enum: ['manage', 'ignore'],
    default: 'manage',
    description:
      'Whether to configure SELinux on brokers and proxies where it is enforcing. `manage`: set the port labels, booleans and rules that the roles need.',
  },
} as const satisfies VarsSchema['properties'];
