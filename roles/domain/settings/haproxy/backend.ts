import type { VarsSchema } from '../../../../lib/index.ts';

/** The most brokers that `haproxy_check: member` supports: one integer holds a hexadecimal digit for each. */
export const MAX_MEMBER_CHECKS = 15;

/** How HAProxy connects to the brokers and checks them. */
export const backendVars = {
  haproxy_backend_group: {
    type: 'string',
    default: 'brokers',
    description: 'The inventory group of the brokers',
  },
  haproxy_backend_hosts: {
    type: 'string',
    enum: ['members', 'all'],
    default: 'members',
    description:
      'Which hosts of haproxy_backend_group become backends: only the members of the RabbitMQ cluster, or all hosts',
  },
  haproxy_backend_port: {
    type: 'integer',
    minimum: 1,
    maximum: 65535,
    default: 5672,
    description: "The brokers' AMQP port",
  },
  haproxy_backend_address: {
    type: 'string',
    pattern: '^[0-9A-Za-z.:_-]+$',
    description:
      "The address at which the proxies reach a broker. Set it as a host variable of that broker. Default: the broker's cluster address",
  },
  haproxy_balance: {
    type: 'string',
    enum: ['roundrobin', 'leastconn', 'source', 'first'],
    default: 'leastconn',
    description: 'How connections are distributed to the brokers',
  },
  haproxy_weight: {
    type: 'integer',
    minimum: 0,
    maximum: 256,
    default: 1,
    description: 'The weight of each broker',
  },
  haproxy_timeout_connect: {
    type: 'string',
    pattern: '^[0-9]+(us|ms|s|m|h|d)$',
    default: '5s',
    description: 'Timeout for connecting to a broker. With `rabbit_failover: fast` the default is 1s',
  },
  haproxy_timeout_server: {
    type: 'string',
    pattern: '^[0-9]+(us|ms|s|m|h|d)$',
    default: '3h',
    description: 'Idle timeout for connections to brokers',
  },
  haproxy_proxy_protocol: {
    type: 'boolean',
    default: false,
    description:
      "Send the clients' addresses to the brokers with the PROXY protocol, version 2. The brokers must expect it: set their rabbit_config_proxy_protocol to the same value",
  },
  haproxy_check: {
    type: 'string',
    enum: ['member', 'amqp'],
    default: 'member',
    description: 'How HAProxy checks a broker. `member` logs in, and `amqp` only starts a handshake',
  },
  haproxy_check_inter: {
    type: 'integer',
    minimum: 100,
    default: 750,
    description: 'Milliseconds between two checks of a broker.',
  },
  haproxy_check_rise: {
    type: 'integer',
    minimum: 1,
    default: 2,
    description: 'Successful checks after which a broker gets connections again',
  },
  haproxy_check_fall: {
    type: 'integer',
    minimum: 1,
    default: 2,
    description: 'Failed checks after which a broker gets no more connections',
  },
  haproxy_check_timeout: {
    type: 'string',
    pattern: '^[0-9]+(us|ms|s|m|h|d)$',
    default: '5s',
    description: 'Timeout for a health check. With `rabbit_failover: fast` the default is 1s',
  },
  haproxy_check_port: {
    type: 'integer',
    minimum: 1,
    maximum: 65535,
    default: 15672,
    description: "The management API's port, for `haproxy_check: member`",
  },
} as const satisfies VarsSchema['properties'];
