/** The protocol header of AMQP 0-9-1, in hexadecimal. */
export const AMQP_HEADER = '414d515000000901';

/**
 * Start of a broker's answer to the AMQP protocol header: a frame on channel 0 with the method connection.start. A port
 * with TLS answers with an alert instead, which also proves that the broker works.
 */
export const ANSWER = '^(010000[0-9A-F]{8}000A000A|1503)';

/**
 * The PROXY header of a check. The one that HAProxy would send names no client, and RabbitMQ's connection process
 * crashes on that. So the check sends a header that names one.
 */
export const PROXY_HEADER = 'PROXY TCP4 127.0.0.1 127.0.0.1 9 9\r\n';
