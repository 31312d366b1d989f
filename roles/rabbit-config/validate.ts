import { type RoleHost, type Secret, type ValidateContext, validateAll } from '../../lib/index.ts';
import { rabbitValue } from '../domain/formats.ts';
import { isSecretName } from '../domain/passwords.ts';
import { brokerListeners, validateListenerTable } from '../domain/routes/listener-table.ts';
import { refuseMixedFailover } from '../domain/settings/failover.ts';
import type { Vars } from '../domain/settings/rabbitmq/config.ts';
import { advancedConfig } from './advanced.ts';
import { validateCertificates } from './certificates.ts';
import { isConfManaged, settings } from './conf.ts';
import { CONF } from './paths.ts';

/** Checks the variables for contradictions, before any host is contacted. @throws Error */
export function validate(
  hosts: readonly RoleHost<Vars>[],
  { designOnly = false, playHosts = [], group = () => [], warn = () => {} }: Partial<ValidateContext> = {},
): void {
  const checks = [validateAdvanced, validateTls, validateListeners, validateSettings, validateKept];
  validateAll([
    ...hosts.flatMap(({ vars }) => checks.map((check) => () => check(vars, designOnly))),
    // The linter may run where the files are missing.
    () => designOnly || validateCertificates(hosts, warn, { group }),
    ...hosts.map((host) => () => validateListenerTable(brokerListeners(host, { group }))),
    () => refuseMixedFailover(playHosts),
  ]);
}

function validateKept(own: Vars): void {
  if (isConfManaged(own)) return;
  const [key] = settings(own, []).map(([each]) => each);
  if (key !== undefined)
    throw new Error(
      `the inventory sets ${key} for ${CONF}, which rabbit_config_keep lists: copy the file's settings to rabbit_config_settings, and move its path to rabbit_config_adopt for one run`,
    );
}

function validateAdvanced(own: Vars, designOnly: boolean): void {
  if (own.rabbit_config_advanced !== undefined && own.rabbit_config_advanced_file !== undefined) {
    throw new Error('set either rabbit_config_advanced or rabbit_config_advanced_file');
  }
  // The linter may run where the file is missing.
  if (!designOnly) advancedConfig(own);
}

function validateTls(own: Vars): void {
  if ((own.rabbit_config_tls_certificate === undefined) !== (own.rabbit_config_tls_key === undefined)) {
    throw new Error('TLS needs both rabbit_config_tls_certificate and rabbit_config_tls_key');
  }
  if (
    own.rabbit_config_tls_management_port !== undefined &&
    own.rabbit_config_tls_certificate === undefined
  ) {
    throw new Error(
      'rabbit_config_tls_management_port needs rabbit_config_tls_certificate and rabbit_config_tls_key',
    );
  }
  if (own.rabbit_config_tls_ca === undefined && own.rabbit_config_tls_clients !== 'ignore') {
    throw new Error(
      `rabbit_config_tls_clients: ${own.rabbit_config_tls_clients} needs rabbit_config_tls_ca to verify client certificates`,
    );
  }
  if (
    own.rabbit_config_tls_inter_node &&
    (own.rabbit_config_tls_ca === undefined || own.rabbit_config_tls_certificate === undefined)
  ) {
    throw new Error(
      'rabbit_config_tls_inter_node needs rabbit_config_tls_certificate, rabbit_config_tls_key and rabbit_config_tls_ca',
    );
  }
}

function validateListeners(own: Vars): void {
  if (own.rabbit_config_listeners?.length === 0 && own.rabbit_config_tls_certificate === undefined) {
    throw new Error('rabbit_config_listeners is empty and TLS is off: no client could connect');
  }
  for (const name of ['rabbit_config_listeners', 'rabbit_config_tls_listeners'] as const)
    for (const listener of own[name] ?? []) rabbitValue(listener, name);
}

function validateSettings(own: Vars): void {
  validateLines('rabbit_config_settings', own.rabbit_config_settings);
  const open = Object.keys(own.rabbit_config_settings).find(isSecretName);
  if (open !== undefined) {
    throw new Error(
      `rabbit_config_settings sets ${open}, which is a secret, and diffs would show it: move it to rabbit_config_secret_settings`,
    );
  }
  validateLines('rabbit_config_secret_settings', own.rabbit_config_secret_settings);
  const keys = settings(own, []).map(([key]) => key);
  const twice = keys.find((key, i) => keys.indexOf(key) !== i);
  if (twice !== undefined) {
    throw new Error(
      twice in own.rabbit_config_secret_settings
        ? `rabbit_config_secret_settings sets ${twice}, which another variable sets, too`
        : `rabbit_config_settings sets ${twice}, which has its own variable`,
    );
  }
}

function validateLines(variable: string, given: Readonly<Record<string, string | Secret>>): void {
  for (const [key, value] of Object.entries(given)) {
    if (!/^[\w.$-]+$/.test(key)) throw new Error(`${variable}: ${JSON.stringify(key)} is not a valid key`);
    rabbitValue(value, `${variable}: the value of "${key}"`);
  }
}
