// What every `ansible-playbook` of a run gets: options, inventory, variables and passwords.

import { dirname, join } from 'node:path';
import { NAMES, rejectedVars } from '../../../connection/known-vars.ts';
import type { Written } from '../../../inventory/vars/as-written.ts';
import { withTrait } from '../../../run/option-table.ts';
import { defaultCacheDir } from '../../../run/options.ts';
import { type AnsibleCommand, ansibleTerminal, ansibleVerbosity } from '../../../util/ansible-program.ts';
import { isLinuxController } from '../../../util/linux-controller.ts';
import { runRedactor } from '../../../util/secrets/redact.ts';
import { versionWarning } from '../installation.ts';
import type { ExternalContext } from '../run/jobs.ts';
import { RECAP_MARK } from './masking.ts';
import { mapOf, type YamlWriter } from './yaml.ts';

const LOGIN_SETTINGS = [
  'connection',
  'address',
  'port',
  'user',
  'keyFile',
  'password',
  'passphrase',
  'checking',
  'args',
  'timeout',
  'retries',
] as const;

/** The command line. It contains no variables, because other users can read it. */
export function optionsOf({ options, inventory }: ExternalContext, isPlaybook: boolean): readonly string[] {
  const { become } = options;
  const all = {
    inventory: inventory.sources,
    // The hosts of roles are already limited.
    limit: isPlaybook && options.limit,
    ...Object.fromEntries(withTrait('ansible', options)),
    verbose: Array.from({ length: ansibleVerbosity().level }, () => true),
    privateKey: options.privateKeyFile,
    become: Boolean(become),
    becomeUser: typeof become === 'string' && become,
  };
  return Object.entries(all).flatMap(([name, values]) => {
    const flag = `--${name.replaceAll(/[A-Z]/g, '-$&').toLowerCase()}`;
    return [values].flat().flatMap((value) => (value === true ? flag : value ? `${flag}=${value}` : []));
  });
}

/** The data for the hooks in `python/`. */
export async function setupOf(
  context: ExternalContext,
  yaml: YamlWriter,
  command: AnsibleCommand | undefined,
): Promise<object> {
  const terminal = ansibleTerminal().current;
  const { inventory, options, connections } = context;
  const { sources, varsFolders, mergesMaps, localHosts } = inventory;
  return {
    ...{ sources, varsFolders, mergesMaps, localHosts },
    isLinux: isLinuxController(),
    isWholeRun: command !== undefined,
    readsInventory: inventory.isUnread,
    importsCache: versionWarning()
      ? undefined
      : join(options.cacheDir ?? defaultCacheDir(), 'ansible-imports-1'),
    privateArgs: command?.args ?? [],
    showsOutput: terminal?.showsOutput ?? false,
    recapMark: RECAP_MARK,
    canPrompt: terminal?.prompt !== undefined,
    settings: {
      ANSIBLE_VAULT_ID_MATCH: '',
      ...(terminal?.hasColour && { ANSIBLE_FORCE_COLOR: 'true' }),
      ...(!terminal?.prompt && { ANSIBLE_ENABLE_TASK_DEBUGGER: 'false' }),
      ...(!command && { ANSIBLE_RETRY_FILES_ENABLED: 'false' }),
    },
    hosts: inventory.groups.get('all') ?? [],
    limit: options.limit,
    extraVars: yaml.document({
      pairs: [...context.extraVars].filter(([name]) => !command?.parsedVars?.includes(name)),
    }),
    extraFiles: context.extraFiles,
    vaultPasswords: (await context.vaultPasswords()).map((password) => password.toString('base64')),
    secrets: runRedactor().values(),
    password: options.password?.reveal(),
    passwordVars: [...NAMES.password, ...NAMES.becomePassword],
    becomePassword: options.becomePassword?.reveal(),
    connections: connections.flatMap(({ names }) => names),
    loginVars: [
      ...LOGIN_SETTINGS.flatMap((setting) => NAMES[setting]),
      ...connections.flatMap(({ uses = [] }) => uses),
      ...rejectedVars,
      'lab_name',
    ],
    connectionVars: Object.values(NAMES).flat(),
    becomeVars: [...NAMES.becomeMethod, ...NAMES.becomePassword, ...NAMES.becomeProgram],
  };
}

/** The inventory, if Ansible can't read its sources. */
export async function translatedInventory({ inventory }: ExternalContext): Promise<Written> {
  const { hosts, common, groups } = await inventory.translate();
  const varsOf = (name: string): Written => {
    const { vars = [], file = null } = hosts.get(name) ?? {};
    return {
      pairs: [...new Map([['inventory_file', file], ['inventory_dir', file && dirname(file)], ...vars])],
    };
  };
  return mapOf({
    hosts: { pairs: (groups.get('all') ?? []).map((name) => [name, varsOf(name)]) },
    groups: { pairs: [...groups].map(([name, items]) => [name, { items }]) },
    common: { pairs: [...common] },
  });
}
