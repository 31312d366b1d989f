import type { HostView, Secret } from '../../lib/index.ts';
import type { Front } from '../domain/haproxy/fronts.ts';
import type { HaproxyVars } from '../domain/settings/haproxy.ts';
import { AMQP_HEADER, ANSWER, PROXY_HEADER } from './amqp.ts';
import { memberRules, memberTable } from './member-check.ts';

/** The rules of the brokers' health check. */
export function checkRules(vars: HaproxyVars, protocol: Front['protocol'] = 'amqp'): readonly string[] {
  // The comment is for adopt.ts.
  if (vars.haproxy_check === 'member')
    return [...memberRules(vars, protocol), `# haproxy_check_port: ${vars.haproxy_check_port}`];
  const header = PROXY_HEADER.replaceAll(' ', '\\ ').replace('\r\n', '\\r\\n');
  return [
    `tcp-check connect port ${vars.haproxy_backend_port}`,
    ...(vars.haproxy_proxy_protocol ? [`tcp-check send ${header}`] : []),
    `tcp-check send-binary ${AMQP_HEADER}`,
    `tcp-check expect rbinary ${ANSWER}`,
  ];
}

/** Whether the check logs in, and so needs check-login.map. */
export function hasCheckLogin(vars: HaproxyVars): boolean {
  return vars.haproxy_check === 'member';
}

/** The content of check-login.map, the login of the check; undefined when the check needs no login. */
export function checkLogin(vars: HaproxyVars, backends: readonly HostView[] = []): Secret | undefined {
  return hasCheckLogin(vars) ? memberTable(vars, backends) : undefined;
}
