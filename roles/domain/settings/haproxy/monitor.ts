import type { VarsSchema } from '../../../../lib/index.ts';

/** The stats page, the health check and metrics. */
export const monitorVars = {
  haproxy_stats_bind: {
    type: 'string',
    description: 'The address of the stats page; `*` means all. Default: the cluster address and 127.0.0.1',
  },
  haproxy_stats_port: {
    type: 'integer',
    minimum: 1,
    maximum: 65535,
    default: 8100,
    description: 'The port of the stats page',
  },
  haproxy_stats_uri: {
    type: 'string',
    pattern: '^/[A-Za-z0-9._/-]*$',
    default: '/stats',
    description: 'The path of the stats page',
  },
  haproxy_stats_user: {
    type: 'string',
    pattern: '^[A-Za-z0-9._@-]+$',
    default: 'admin',
    description: 'The user who may see the stats page',
  },
  haproxy_stats_password: {
    type: 'string',
    format: 'secret',
    minLength: 1,
    pattern: '^[^\\u0000-\\u001f\\u007f]+$',
    description: 'The password of `haproxy_stats_user`',
  },
  haproxy_health_port: {
    type: 'integer',
    minimum: 1,
    maximum: 65535,
    default: 8101,
    description:
      'The port on 127.0.0.1 that Keepalived checks. `GET /healthz` returns 200, or 503 once all brokers have been down for haproxy_health_grace seconds',
  },
  haproxy_health_grace: {
    type: 'integer',
    minimum: 1,
    default: 10,
    description: 'Seconds without a healthy broker after which the proxy releases its virtual IPs',
  },
  haproxy_metrics_port: {
    type: 'integer',
    minimum: 1,
    maximum: 65535,
    description: 'A port that serves `/metrics` for Prometheus, without a password',
  },
  haproxy_metrics_bind: {
    type: 'string',
    description:
      'The bind address of the metrics port; `*` means all. Default: the cluster address and 127.0.0.1',
  },
} as const satisfies VarsSchema['properties'];

export const HEALTH_URI = '/healthz';
/** The header of an answer with status 503 on the health port: for how many seconds no broker has been up. */
export const WITHOUT_BROKER = 'seconds-without-broker';
