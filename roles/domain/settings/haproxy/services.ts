import type { VarsSchema } from '../../../../lib/index.ts';

const port = { type: 'integer', minimum: 1, maximum: 65535 } as const;

/** Ports for other protocols than AMQP. Each one also enables its plugin on the brokers. */
export const serviceVars = {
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
