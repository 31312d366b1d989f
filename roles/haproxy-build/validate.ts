import { inputError, type RoleHost, type ValidateContext, validateAll } from '../../lib/index.ts';
import { validateSource } from '../domain/build/source.ts';
import { givenAddress } from '../domain/cluster-address/choose.ts';
import { clientAddress, serverName } from '../domain/haproxy/names.ts';
import { refuseOld } from '../domain/haproxy/versions.ts';
import { refuseMixedFailover } from '../domain/settings/failover.ts';
import { MAX_MEMBER_CHECKS } from '../domain/settings/haproxy/backend.ts';
import type { HaproxyVars } from '../domain/settings/haproxy.ts';
import { configSettings } from '../domain/settings/rabbitmq/config.ts';
import { validateCertificate } from './certificate.ts';
import { haproxyConfig } from './config.ts';
import { secondsOf } from './lint.ts';
import { validatePorts } from './ports.ts';
import { haproxyRecipe } from './recipe.ts';
import { validateServices } from './validate-services.ts';

type Context = Pick<ValidateContext, 'group' | 'designOnly' | 'warn'>;

/** Checks the variables before any host is contacted. */
export function validateHaproxy(hosts: readonly RoleHost<HaproxyVars>[], context: Context): void {
  validateAll(
    hosts.flatMap((host) => [
      () => validateInstall(host.vars, context),
      () => validateBackends(host, context),
      () => validateProxyProtocol(host.vars, context),
      () => refuseMixedFailover([host, ...context.group(host.vars.haproxy_backend_group)]),
      () => validateMemberCheck(host.vars, hosts, context),
      () => validateTimeouts(host.vars),
      () => validateCertificate(host, context),
      () => validatePorts(host, context),
      () => validateServices(host, hosts, context),
      // Refuses the values that can't be written.
      () => haproxyConfig(host.vars, context.group(host.vars.haproxy_backend_group)),
    ]),
  );
}

function validateInstall(vars: HaproxyVars, context: Context): void {
  const { haproxy_flags: flags, haproxy_version: version, haproxy_use_installed: installed } = vars;
  if (vars.haproxy_install === 'package' && installed !== undefined) {
    throw inputError('haproxy_use_installed needs haproxy_install: source, but it is package');
  }
  if (vars.haproxy_install !== 'package') refuseOld(vars);
  // The flags of a package or of an installed build are unknown.
  if (vars.haproxy_install === 'package' || installed !== undefined) return;
  validateSource(haproxyRecipe(vars), context);
  // Since 3.0 HAProxy notifies systemd without its library.
  const major = Number.parseInt(version, 10);
  if (major < 3 && !flags.includes('USE_SYSTEMD=1')) {
    throw inputError(
      `haproxy_flags lacks USE_SYSTEMD=1, which HAProxy ${version} needs to tell systemd that it is ready`,
    );
  }
  const needed = { haproxy_tls_port: 'USE_OPENSSL=1', haproxy_metrics_port: 'USE_PROMEX=1' } as const;
  for (const [name, flag] of Object.entries(needed)) {
    if (vars[name as keyof typeof needed] !== undefined && !flags.includes(flag)) {
      throw inputError(`${name} needs ${flag} in haproxy_flags`);
    }
  }
}

function validateBackends({ vars }: RoleHost<HaproxyVars>, context: Context): void {
  const group = vars.haproxy_backend_group;
  const backends = context.group(group);
  if (backends.length === 0) {
    throw inputError(
      `haproxy_backend_group is "${group}", but the inventory has no hosts in that group${hint(group, context)}`,
    );
  }
  const names = backends.map(({ name }) => serverName(name));
  const duplicate = names.find((name, index) => names.indexOf(name) !== index);
  if (duplicate !== undefined) {
    throw inputError(`two hosts of the group "${group}" would have the same name in HAProxy, ${duplicate}`);
  }
  const addresses = backends.map(clientAddress);
  const shared = addresses.find((address, index) => addresses.indexOf(address) !== index);
  if (shared !== undefined) {
    const variable = backends.map(givenAddress).includes(shared)
      ? 'rabbit_cluster_address'
      : 'haproxy_backend_address';
    throw inputError(
      `two hosts of the group "${group}" have the address ${shared}: set ${variable} for each broker, not for the group`,
    );
  }
}

function hint(wanted: string, context: Context): string {
  const groups = new Set(context.group('all').flatMap(({ groups: of }) => of));
  groups.delete('all');
  groups.delete('ungrouped');
  return groups.has(wanted) || groups.size === 0 ? '' : `; its groups are: ${[...groups].join(', ')}`;
}

/** HAProxy and the brokers must either both use the PROXY protocol, or neither. */
function validateProxyProtocol(vars: HaproxyVars, context: Context): void {
  const { haproxy_proxy_protocol: sends } = vars;
  for (const host of context.group(vars.haproxy_backend_group)) {
    const expects = host.setting(configSettings, 'rabbit_config_proxy_protocol');
    if (expects === sends) continue;
    throw inputError(
      `haproxy_proxy_protocol is ${sends}, but rabbit_config_proxy_protocol of ${host.name} is ${expects}`,
      {
        why: sends
          ? "the broker would treat HAProxy's PROXY header as invalid AMQP and close every connection"
          : 'the broker would wait for a PROXY header that HAProxy never sends, and close every connection',
        next: `set both to the same value for the whole group ${vars.haproxy_backend_group}`,
      },
    );
  }
}

function validateMemberCheck(
  vars: HaproxyVars,
  proxies: readonly RoleHost<HaproxyVars>[],
  context: Context,
): void {
  if (vars.haproxy_check !== 'member') return;
  if (context.group(vars.haproxy_backend_group).length > MAX_MEMBER_CHECKS)
    throw inputError(`haproxy_check: member supports at most ${MAX_MEMBER_CHECKS} brokers`);
  if (vars.haproxy_check_fall < 2)
    throw inputError('haproxy_check: member needs a haproxy_check_fall of 2 or more', {
      why: 'after a failed login, a second check decides whether the broker still serves its clients',
    });
  const isDifferent = ({ vars: other }: RoleHost<HaproxyVars>) =>
    other.haproxy_backend_group === vars.haproxy_backend_group &&
    other.haproxy_stats_password.reveal() !== vars.haproxy_stats_password.reveal();
  if (proxies.some(isDifferent))
    throw inputError('haproxy_check: member needs the same haproxy_stats_password on all proxies', {
      why: "the password of the check's user is derived from it",
    });
}

/** Such a proxy still passes the greeting that tests a standby. Zero means no timeout. */
function validateTimeouts(vars: HaproxyVars): void {
  for (const name of ['haproxy_timeout_client', 'haproxy_timeout_server'] as const) {
    const seconds = secondsOf(vars[name]);
    if (seconds > 0 && seconds < 1)
      throw inputError(
        `${name} is ${vars[name]}, so HAProxy would disconnect clients that are idle for less than a second`,
        { next: `set ${name}: 3h` },
      );
  }
}
