import { existsSync } from 'node:fs';
import { workingDirectory } from '../../util/working-directory.ts';
import type { Definition } from '../draft.ts';
import type { HashBehaviour, Value } from '../inventory.ts';
import { isTemplate } from '../vars/templates.ts';
import { findFile, parseFile, type Surroundings, type Written } from './file.ts';
import { count, flag, invalid, list, SettingReader, shortPath, text, word } from './reader.ts';
import { PLUGIN_WARNINGS, unsupportedSettings, withoutEffect } from './unsupported.ts';

/** The settings that are defaults for options of the command line, with their names. */
export interface AnsibleSettings {
  readonly inventory?: readonly string[];
  readonly forks?: number;
  readonly become?: boolean;
  readonly vaultId?: readonly string[];
  readonly diff?: boolean;
  readonly askPass?: boolean;
  readonly askBecomePass?: boolean;
  readonly hashBehaviour?: HashBehaviour;
}

/** What `ansible.cfg` and Ansible's environment variables mean here. */
export interface AnsibleConfig {
  readonly settings: AnsibleSettings;
  /** Variables for all hosts, below all others. */
  readonly vars: ReadonlyMap<string, Definition>;
  /** The ends of names that are ignored in a folder of inventories. */
  readonly ignoredSuffixes: readonly string[] | undefined;
  /** One line that names the settings that were read; undefined if there are none. */
  readonly summary: string | undefined;
  readonly warnings: readonly string[];
}

/**
 * Reads Ansible's configuration. Without any, all parts are empty.
 * @param isRunByAnsible Ansible runs all tasks, so only settings of connections can be without effect
 * @throws PlayError `input` for a malformed line or value
 */
export function readAnsibleConfig(
  around: Surroundings = { cwd: workingDirectory(), env: process.env },
  isRunByAnsible = false,
): AnsibleConfig {
  const warnings: string[] = [];
  const found = findFile(around, (warning) => warnings.push(warning));
  const file = found ? shortPath(found.file) : '';
  const written = parseFile(found?.text ?? '', file);
  const reader = new SettingReader(written, around);
  const vaultId = vaultIds(reader, warnings);
  const settings = { ...settingsOf(reader), ...(vaultId.length > 0 && { vaultId }) };
  const vars = varsOf(reader);
  const ignoredSuffixes = reader.read(
    'defaults.inventory_ignore_extensions inventory.ignore_extensions ANSIBLE_INVENTORY_IGNORE',
    list,
  );
  const ours = [...written].filter(
    ([key]) => !isRunByAnsible || /(?:connection|become)(?!_password_file)/.test(key),
  );
  const unsupported = unsupportedSettings(new Map(ours), reader.known);
  warnings.push(...unsupported.map(({ warning }) => warning));
  const config = { settings, vars, ignoredSuffixes, summary: summaryOf([...reader.used], file), warnings };
  const ofPlugins = unsupported.flatMap(({ warning, isPlugin }) => (isPlugin ? warning : []));
  return Object.assign(config, { [PLUGIN_WARNINGS]: ofPlugins });
}

/** Replaces `remote_user` with the login user of a run's options, so that templates see that user. */
export function withLoginUser(ansible: AnsibleConfig, user: string | undefined): AnsibleConfig {
  const vars = new Map(ansible.vars);
  if (user !== undefined && vars.has('ansible_user'))
    vars.set('ansible_user', { value: user, place: { file: '--user' } });
  return { ...ansible, vars };
}

function settingsOf(reader: SettingReader): AnsibleSettings {
  const settings = {
    inventory: reader.read('defaults.inventory ANSIBLE_INVENTORY', (setting) =>
      list(setting).map((path) => reader.path(setting, path)),
    ),
    forks: reader.read('defaults.forks ANSIBLE_FORKS', count),
    become: reader.read('privilege_escalation.become ANSIBLE_BECOME', flag),
    diff: reader.read('diff.always ANSIBLE_DIFF_ALWAYS', flag),
    askPass: reader.read('defaults.ask_pass ANSIBLE_ASK_PASS', flag),
    askBecomePass: reader.read('privilege_escalation.become_ask_pass ANSIBLE_BECOME_ASK_PASS', flag),
    hashBehaviour: reader.read('defaults.hash_behaviour ANSIBLE_HASH_BEHAVIOUR', (setting) => {
      if (!['merge', 'replace'].includes(text(setting))) throw invalid(setting, 'replace or merge');
      return text(setting);
    }),
  };
  return Object.fromEntries(Object.entries(settings).filter(([, value]) => value !== undefined));
}

/** Of several names for a variable, each has the one that the others override. */
function varsOf(reader: SettingReader): ReadonlyMap<string, Definition> {
  const vars = new Map<string, Definition>();
  const set = (variable: string, names: string, convert: (setting: Written) => Value | undefined = text) =>
    reader.read(names, (setting) => {
      const value = convert(setting);
      const { place } = setting;
      if (value !== undefined)
        vars.set(variable, { value, place, template: isTemplate(String(value)) ? place : undefined });
    });
  set('ansible_user', 'defaults.remote_user ANSIBLE_REMOTE_USER', word);
  set('ansible_port', 'defaults.remote_port ANSIBLE_REMOTE_PORT', count);
  set('ansible_private_key_file', 'defaults.private_key_file ANSIBLE_PRIVATE_KEY_FILE', (key) =>
    reader.path(key),
  );
  set('ansible_connection', 'defaults.transport ANSIBLE_TRANSPORT', word);
  set(
    'ansible_timeout',
    'defaults.timeout ssh_connection.timeout ANSIBLE_TIMEOUT ANSIBLE_SSH_TIMEOUT',
    count,
  );
  set(
    'ansible_host_key_checking',
    'defaults.host_key_checking ssh_connection.host_key_checking ANSIBLE_HOST_KEY_CHECKING ANSIBLE_SSH_HOST_KEY_CHECKING',
    // True leaves the decision to the options of ssh.
    (setting) => (flag(setting) ? undefined : false),
  );
  set('ansible_ssh_retries', 'connection.retries ssh_connection.retries ANSIBLE_SSH_RETRIES', (setting) =>
    text(setting) === '0' ? 0 : count(setting),
  );
  set('ansible_ssh_pkcs11_provider', 'ssh_connection.pkcs11_provider ANSIBLE_PKCS11_PROVIDER');
  for (const name of ['ssh_args', 'ssh_common_args', 'ssh_extra_args', 'ssh_executable'])
    set(`ansible_${name}`, `ssh_connection.${name} ANSIBLE_${name.toUpperCase()}`);
  for (const name of ['become_user', 'become_method', 'become_exe', 'become_flags'])
    set(`ansible_${name}`, `privilege_escalation.${name} ANSIBLE_${name.toUpperCase()}`, word);
  set('ansible_managed', 'defaults.ansible_managed');
  return vars;
}

/** As for `--vault-id`. A missing file is only a warning: CI often has no password, and needs none. */
function vaultIds(reader: SettingReader, warnings: string[]): readonly string[] {
  const read = (names: string, ids: (setting: Written) => readonly string[]) =>
    reader.read(names, (setting) => {
      if (setting.place.line !== undefined) return ids(setting).flatMap((id) => withPath(setting, id));
      // The vault reads these variables of the environment itself.
      reader.used.delete(setting);
      return [];
    }) ?? [];
  const withPath = (setting: Written, id: string) => {
    const at = id.indexOf('@') + 1;
    if (id.slice(at) === 'prompt') return [id];
    const path = reader.path(setting, id.slice(at));
    if (existsSync(path)) return [`${id.slice(0, at) || '@'}${path}`];
    warnings.push(withoutEffect(setting, `${path} does not exist`));
    return [];
  };
  return [
    ...read('defaults.vault_identity_list ANSIBLE_VAULT_IDENTITY_LIST', list),
    ...read(
      'defaults.vault_password_file ANSIBLE_VAULT_PASSWORD_FILE TS_PLAY_VAULT_PASSWORD_FILE',
      (file) => [`@${text(file)}`],
    ),
    ...(reader.read('defaults.ask_vault_pass ANSIBLE_ASK_VAULT_PASS', flag) ? ['prompt'] : []),
  ];
}

function summaryOf(used: readonly Written[], file: string): string | undefined {
  const part = (source: string, isInFile: boolean) => {
    const names = used.filter(({ place }) => (place.file === file) === isInFile).map(({ name }) => name);
    return names.length === 0 ? [] : [`${source} (${names.sort().join(', ')})`];
  };
  const parts = [...part(file, true), ...part('the environment', false)];
  return parts.length === 0 ? undefined : `using defaults from ${parts.join(' and ')}`;
}
