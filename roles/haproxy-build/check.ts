import { type Secret, secret } from '../../lib/index.ts';
import { CHECK_LOGIN } from '../domain/haproxy/paths.ts';
import { hasFeature } from '../domain/haproxy/versions.ts';
import type { HaproxyVars } from '../domain/settings/haproxy.ts';

/**
 * Start of a broker's answer to the AMQP protocol header: a frame on channel 0 with the method connection.start. A port
 * with TLS answers with an alert instead, which also proves that the broker works.
 */
const ANSWER = '^(010000[0-9A-F]{8}000A000A|1503)';
/** The first byte of both: a pattern for text ends at the next one. */
const FIRST_BYTE = String.raw`^[\x01\x15]`;

/**
 * The PROXY header of a check. The one that HAProxy would send names no client, and RabbitMQ's connection process
 * crashes on that. So the check sends a header that names one.
 */
const PROXY_HEADER = String.raw`PROXY\ TCP4\ 127.0.0.1\ 127.0.0.1\ 9\ 9\r\n`;

/** The lines for health checks that do more than connect to the broker's port. */
export function checkLines(vars: HaproxyVars): readonly string[] {
  const amqp = `connect port ${vars.haproxy_backend_port}`;
  const isFormat = hasFeature(vars, 'tcp-check send-lf');
  switch (vars.haproxy_check) {
    case 'connect':
      return [];
    case 'amqp':
      return [
        'option tcp-check',
        `tcp-check ${amqp}`,
        ...(vars.haproxy_proxy_protocol ? [`tcp-check send ${PROXY_HEADER}`] : []),
        'tcp-check send-binary 414d515000000901',
        `tcp-check expect ${hasFeature(vars, 'tcp-check expect rbinary') ? `rbinary ${ANSWER}` : `rstring ${FIRST_BYTE}`}`,
      ];
    case 'management':
      return [
        'option tcp-check',
        `tcp-check ${amqp}`,
        `tcp-check connect port ${vars.haproxy_check_port}`,
        `tcp-check ${isFormat ? 'send-lf' : 'send'} "GET ${checkUri(vars, isFormat)} HTTP/1.0\\r\\n${authorization(vars)}\\r\\n"`,
        `tcp-check expect rstring ^HTTP/1\\.[01]\\ ${healthyStatus(vars)}`,
      ];
  }
}

/** A pattern for the HTTP status of a healthy broker. With `management.path_prefix`, the start page is a redirect. */
export function healthyStatus(vars: HaproxyVars): string {
  return vars.haproxy_check_uri === '/' ? '(200|301)' : '200';
}

export function checkUri(vars: HaproxyVars, isFormat: boolean): string {
  // A single percent sign would start a variable of HAProxy's log format.
  return (
    vars.haproxy_check_uri?.replaceAll('%', isFormat ? '%%' : '%') ??
    `/api/health/checks/port-listener/${vars.haproxy_backend_port}`
  );
}

/** The login is in a separate file, so that the configuration can be shown. */
function authorization(vars: HaproxyVars): string {
  return checkLogin(vars) ? `Authorization: %[str(login),map(${CHECK_LOGIN})]\\r\\n` : '';
}

/** The content of check-login.map, the login for the management API; undefined when the check needs no login. */
export function checkLogin(vars: HaproxyVars): Secret | undefined {
  const login = basicLogin(vars)?.reveal();
  return login === undefined
    ? undefined
    : secret(
        `# Written by ts-play (role haproxy-build): changes made here are lost.\nlogin Basic ${login}\n`,
      );
}

/** The same login as HTTP has it, in base64. */
export function basicLogin(vars: HaproxyVars): Secret | undefined {
  const { haproxy_check: check, haproxy_check_user: user, haproxy_check_password: password } = vars;
  if (check !== 'management' || user === undefined || password === undefined) return undefined;
  return secret(Buffer.from(`${user}:${password.reveal()}`).toString('base64'));
}
