import type { RoleSettings, VarsSchema } from '../../../../lib/index.ts';
import { backendVars } from './backend.ts';
import { frontVars } from './front.ts';
import { installVars } from './install.ts';
import { monitorVars } from './monitor.ts';

/** What to do with the configuration of others. */
const othersVars = {
  haproxy_extra_config: {
    type: 'string',
    description:
      'More sections for the end of haproxy.cfg, such as other frontends. They inherit the `defaults` of this role (mode tcp) unless they begin with a `defaults` section. May be a secret, and passwords in it are masked',
  },
  haproxy_adopt: {
    type: 'array',
    items: { type: 'string', pattern: '^/' },
    default: [],
    description:
      'Unmanaged files that ts-play may replace, such as `/etc/haproxy/haproxy.cfg`. Each file is backed up. If HAProxy loads other files with `-f`, list them too, and it stops loading them. Set this variable for one run only',
  },
} as const satisfies VarsSchema['properties'];

const port = { type: 'integer', minimum: 1, maximum: 65535 } as const;

/** Ports for other protocols than AMQP. Each one also enables its plugin on the brokers. */
const serviceVars = {
  haproxy_mqtt_port: {
    ...port,
    description: 'A port for MQTT: 1883, or 1884 on hosts that are also brokers',
  },
  haproxy_mqtt_tls_port: {
    ...port,
    description: 'A port for MQTT over TLS, usually 8883',
  },
  haproxy_stomp_port: {
    ...port,
    description: 'A port for STOMP: 61613, or 61615 on hosts that are also brokers',
  },
  haproxy_stomp_tls_port: {
    ...port,
    description: 'A port for STOMP over TLS, usually 61614',
  },
  haproxy_stream_port: {
    ...port,
    description: 'A port for the stream protocol: 5552, or 5553 on hosts that are also brokers',
  },
  haproxy_stream_tls_port: {
    ...port,
    description: 'A port for the stream protocol over TLS, usually 5551',
  },
  haproxy_management_port: {
    ...port,
    description: 'A port for the management UI and its API: 15672, or 15673 on hosts that are also brokers',
  },
  haproxy_management_tls_port: {
    ...port,
    description: 'A port for the management UI over TLS, usually 15671',
  },
  haproxy_service_maxconn: {
    type: 'integer',
    minimum: 1,
    default: 1024,
    description: 'Maximum number of connections for each of MQTT, STOMP, streams and the management UI',
  },
} as const satisfies VarsSchema['properties'];

/** The variables of haproxy-build. */
export const haproxyVars = {
  type: 'object',
  additionalProperties: false,
  required: ['haproxy_stats_password'],
  properties: { ...installVars, ...frontVars, ...serviceVars, ...backendVars, ...monitorVars, ...othersVars },
} as const satisfies VarsSchema;

/** The variables without the defaults that depend on other variables. */
export const haproxySchema = {
  name: 'haproxy-build',
  prefix: 'haproxy_',
  vars: haproxyVars,
} as const satisfies RoleSettings<typeof haproxyVars>;
