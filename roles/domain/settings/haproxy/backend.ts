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
    description:
      "How connections are distributed to the brokers; `leastconn` suits long-lived connections such as AMQP's",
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
    enum: ['connect', 'amqp', 'management', 'member'],
    default: 'member',
    description:
      'How HAProxy checks a broker. `connect` opens a TCP connection, `amqp` also starts an AMQP handshake, `management` also queries the management API, and `member` logs in as a user that only the members of the cluster know',
  },
  haproxy_check_inter: {
    type: 'integer',
    minimum: 100,
    default: 750,
    description:
      'Milliseconds between two checks of a broker. When a broker starts to fail or to recover, HAProxy checks it again within a second',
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
    description: "The management API's port, for haproxy_check `management` and `member`",
  },
  haproxy_check_uri: {
    type: 'string',
    pattern: '^/[A-Za-z0-9._/%-]*$',
    description:
      'The URL path that the `management` health check requests; status 200 means healthy. Default: `/api/health/checks/port-listener/PORT` with the AMQP port',
  },
  haproxy_check_user: {
    type: 'string',
    pattern: '^[^:\\u0000-\\u001f\\u007f]+$',
    description: 'The user for management health checks: a RabbitMQ user with the tag monitoring',
  },
  haproxy_check_password: {
    type: 'string',
    format: 'secret',
    minLength: 1,
    pattern: '^[^\\u0000-\\u001f\\u007f]+$',
    description: 'The password of `haproxy_check_user`',
  },
} as const satisfies VarsSchema['properties'];
