import type { Finding, LintUse, RoleHost } from '../../lib/index.ts';
import { isGuessable } from '../domain/passwords.ts';
import type { Vars } from '../domain/settings/rabbitmq/join.ts';
import { hasPrivatePorts } from '../domain/settings/rabbitmq/listeners.ts';
import { lineOf } from '../domain/settings/rabbitmq/partition-handling.ts';

/** Checks what protects a broker: the administrator's password, and the ports that clients don't need. */
export function lintAccess(use: LintUse<Vars>, host: RoleHost<Vars>): readonly Finding[] {
  const { name, vars } = host;
  const findings: Finding[] = [];
  if (isGuessable(vars.rabbit_admin_password.reveal(), vars.rabbit_admin_user)) {
    findings.push({
      ...use.at(name, 'rabbit_admin_password'),
      severity: 'warning',
      rule: 'password-weak',
      what: 'rabbit_admin_password is easy to guess',
      why: 'this user can read and delete every queue, and the broker does not limit login attempts',
      next: 'set it to the output of: openssl rand -hex 16',
    });
  }
  const port = (setting: string) => lineOf(host, setting)?.value;
  const open = (number: string, setting: string, why: string) => {
    const address = lineOf(host, setting)?.value;
    if (address === undefined ? hasPrivatePorts(host) : !['0.0.0.0', '::'].includes(address)) return;
    findings.push({
      // One place for all hosts, so that they share one finding.
      ...use.at(use.hosts[0]?.name ?? name, 'rabbit_config_settings'),
      hosts: [name],
      severity: 'hint',
      rule: 'port-open',
      what: `port ${number} listens on all addresses`,
      why,
      next: `set ${setting} to an address in an internal network, or leave it to ts-play, unless a firewall protects the port`,
    });
  };
  open(
    port('distribution.listener.port_range.min') ?? '25672',
    'distribution.listener.interface',
    'only the other brokers need it, and whoever has the Erlang cookie can run commands through it',
  );
  // With a port for HTTPS, the plugin opens one for HTTP only if that is configured.
  const http = port('management.tcp.port') ?? (port('management.ssl.port') ? undefined : '15672');
  if (http !== undefined && vars.rabbit_plugins.includes('rabbitmq_management'))
    open(http, 'management.tcp.ip', 'the management plugin receives passwords over HTTP');
  return findings;
}
