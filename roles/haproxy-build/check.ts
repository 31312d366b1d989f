import { type HostView, type Secret, secret } from '../../lib/index.ts';
import type { Front } from '../domain/haproxy/fronts.ts';
import { CHECK_LOGIN } from '../domain/haproxy/paths.ts';
import { hasFeature } from '../domain/haproxy/versions.ts';
import type { HaproxyVars } from '../domain/settings/haproxy.ts';
import { AMQP_HEADER, ANSWER, PROXY_HEADER } from './amqp.ts';
import { memberRules, memberTable } from './member-check.ts';

/** The first byte of each {@link ANSWER}: a pattern for text ends at the next one. */
const FIRST_BYTE = String.raw`^[\x01\x15]`;

/** The lines for health checks that do more than connect to the broker's port. */
export function checkLines(vars: HaproxyVars, protocol: Front['protocol'] = 'amqp'): readonly string[] {
  const amqp = `connect port ${vars.haproxy_backend_port}`;
  const isFormat = hasFeature(vars, 'tcp-check send-lf');
  switch (vars.haproxy_check) {
    case 'connect':
      return [];
    case 'amqp':
      return [
        'option tcp-check',
        `tcp-check ${amqp}`,
        ...(vars.haproxy_proxy_protocol ? [`tcp-check send ${escaped(PROXY_HEADER)}`] : []),
        `tcp-check send-binary ${AMQP_HEADER}`,
        `tcp-check expect ${hasFeature(vars, 'tcp-check expect rbinary') ? `rbinary ${ANSWER}` : `rstring ${FIRST_BYTE}`}`,
      ];
    case 'member':
      if (!isFormat) return checkLines({ ...vars, haproxy_check: 'amqp' });
      // The comment is for adopt.ts.
      return [
        'option tcp-check',
        ...memberRules(vars, protocol),
        `# haproxy_check_port: ${vars.haproxy_check_port}`,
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

function escaped(text: string): string {
  return text.replaceAll(' ', '\\ ').replace('\r\n', '\\r\\n');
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

/** The content of check-login.map, the login of the check; undefined when the check needs no login. */
export function checkLogin(vars: HaproxyVars, backends: readonly HostView[] = []): Secret | undefined {
  if (vars.haproxy_check === 'member') return memberTable(vars, backends);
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
