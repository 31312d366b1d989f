import type { VarsSchema } from '../../../../lib/index.ts';

/** How clients connect to HAProxy. */
export const frontVars = {
  haproxy_front_bind: {
    type: 'string',
    default: '*',
    description: 'The address that clients connect to; `*` means all',
  },
  haproxy_front_addresses: {
    type: 'array',
    items: { type: 'string', pattern: '^[0-9A-Fa-f.:]+$' },
    default: [],
    uniqueItems: true,
    description: 'Listen only on these addresses, such as the virtual IP. The role sets `ip_nonlocal_bind`',
  },
  haproxy_front_port: {
    type: 'integer',
    minimum: 1,
    maximum: 65535,
    default: 5673,
    description: 'The port that clients connect to',
  },
  haproxy_tls_port: {
    type: 'integer',
    minimum: 1,
    maximum: 65535,
    description: 'A port for AMQP over TLS',
  },
  haproxy_tls_pem: {
    type: 'string',
    format: 'secret',
    description: 'Certificate, chain and key for haproxy_tls_port, as PEM text',
  },
  haproxy_tls_pem_file: {
    type: 'string',
    minLength: 1,
    description: 'A PEM file on the controller, as an alternative to haproxy_tls_pem',
  },
  haproxy_tls_allow_incomplete_chain: {
    type: 'boolean',
    default: false,
    description:
      'Allow a new certificate without the intermediate certificate that the deployed file has. All clients must have it.',
  },
  haproxy_tls_min_version: {
    type: 'string',
    enum: ['TLSv1.2', 'TLSv1.3'],
    default: 'TLSv1.2',
    description: 'The oldest TLS version that clients may use',
  },
  haproxy_tls_only: {
    type: 'boolean',
    default: false,
    description: 'Whether to close haproxy_front_port, which is not encrypted',
  },
  haproxy_timeout_client: {
    type: 'string',
    pattern: '^[0-9]+(us|ms|s|m|h|d)$',
    default: '3h',
    description: 'Idle timeout for client connections',
  },
  haproxy_keepalive_idle: {
    type: 'string',
    pattern: '^[0-9]+(s|m|h|d)$',
    default: '60s',
    description:
      'How long a client connection may be idle before HAProxy sends TCP keepalive probes (six within a minute)',
  },
  haproxy_maxconn: {
    type: 'integer',
    minimum: 1,
    default: 4096,
    description: 'Maximum number of AMQP client connections',
  },
  haproxy_hard_stop_after: {
    type: 'string',
    pattern: '^[0-9]+(us|ms|s|m|h|d)$',
    default: '30m',
    description:
      'How long old connections stay open after a reload. The time is doubled on the second proxy, tripled on the third, and so on',
  },
} as const satisfies VarsSchema['properties'];
