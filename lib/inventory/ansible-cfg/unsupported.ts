import { filePlace } from '../../util/errors.ts';
import { isCloseTypo } from '../../util/text/nearest.ts';
import type { Written } from './file.ts';
import { text, truthOf } from './reader.ts';

const PLUGINS = 'ts-play does not run Ansible plugins';
const IGNORED = 'name the files with -i';

/**
 * Settings that would change a result: the advice, and the value that asks for what ts-play does anyway. All others of Ansible
 * concern its output, its speed, or its own playbooks and modules.
 */
const UNSUPPORTED: Readonly<Record<string, readonly [next: string, same?: string | boolean]>> = {
  'defaults.any_errors_fatal': ['set anyErrorsFatal in the plays', false],
  'defaults.become_password_file': ['use -K, or set ansible_become_password'],
  'defaults.connection_password_file': ['use -k, or set ansible_password'],
  'defaults.error_on_undefined_vars': ['an undefined variable in a template is always an error', true],
  'defaults.executable': ['tasks always run in sh', '/bin/sh'],
  'defaults.filter_plugins': [PLUGINS],
  'defaults.force_handlers': ['the handlers of a failed host stay pending until the next run', false],
  'defaults.force_valid_group_names': ['group names are never rewritten', 'never|ignore'],
  'defaults.inventory_ignore_patterns': [IGNORED],
  'defaults.jinja2_extensions': ['custom Jinja extensions are not supported'],
  'defaults.jinja2_native': ['a single expression always keeps its type', true],
  'defaults.lookup_plugins': [PLUGINS],
  'defaults.no_log': ['mark the values as secrets', false],
  'defaults.null_representation': ['use the filter default'],
  'defaults.playbook_dir': ['run the command in that directory'],
  'defaults.precedence': ["variables have Ansible's default precedence"],
  'defaults.strategy': ['set strategy in the plays', 'linear|mitogen_linear'],
  'defaults.task_timeout': ['set timeLimit in the tasks', '0'],
  'defaults.test_plugins': [PLUGINS],
  'defaults.vars_plugins': [PLUGINS],
  'defaults.vars_plugins_enabled': [PLUGINS, 'host_group_vars|ansible.builtin.host_group_vars'],
  'defaults.vault_encrypt_identity': ['use --encrypt-vault-id'],
  'defaults.vault_id_match': ['all passwords are tried', false],
  'defaults.vault_identity': ['use --vault-id NAME@FILE', 'default'],
  'defaults.yaml_valid_extensions': ['variables files end in .yml, .yaml or .json, or have no suffix'],
  'inventory.ignore_patterns': [IGNORED],
  'paramiko_connection.proxy_command': ['write -o ProxyCommand="…" in ssh_args'],
  'privilege_escalation.become_allow_same_user': [
    'become is skipped if the become user is the login user',
    false,
  ],
  'tags.run': ['use --tags', 'all'],
  'tags.skip': ['use --skip-tags'],
};

/** The key of a configuration's warnings that are untrue in a playbook with Ansible's roles or plays, which use the plugins. */
export const PLUGIN_WARNINGS = Symbol('plugin warnings');

/** Warnings about settings that would change a result, and about misspelt or misplaced ones. @param known the supported ones */
export function unsupportedSettings(
  written: ReadonlyMap<string, Written>,
  known: ReadonlySet<string>,
): readonly { readonly warning: string; readonly isPlugin: boolean }[] {
  return [...written].flatMap(([key, setting]) => {
    const next = known.has(key) || text(setting) === '' ? undefined : adviceFor(key, setting, known);
    return next === undefined ? [] : { warning: withoutEffect(setting, next), isPlugin: next === PLUGINS };
  });
}

/** The warning about a setting. */
export function withoutEffect({ name, place }: Written, why: string): string {
  return `${name} (${filePlace(place)}) has no effect: ${why}`;
}

function adviceFor(key: string, setting: Written, known: ReadonlySet<string>): string | undefined {
  const [next, same] = UNSUPPORTED[key] ?? [];
  if (next !== undefined) {
    const isSame =
      typeof same === 'boolean' ? truthOf(setting) === same : same?.split('|').includes(text(setting));
    return isSame ? undefined : next;
  }
  const [own = ''] = key.split('.');
  if (own.endsWith('_become_plugin')) return 'use [privilege_escalation], or the variables ansible_become_*';
  const supported = [...known].map((each) => each.split('.'));
  // Plugins have sections of their own, with names such as `timeout`.
  if (!supported.some(([section = '']) => isCloseTypo(own.toLowerCase(), section))) return undefined;
  const [section, name] =
    supported.find(([, each]) => each !== undefined && isCloseTypo(setting.name, each)) ?? [];
  return name === undefined || /^(?:scp|sftp)_/.test(setting.name)
    ? undefined
    : `did you mean ${name} in [${section}]?`;
}
