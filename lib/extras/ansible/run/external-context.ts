import { resolve } from 'node:path';
import { builtinConnections } from '../../../connection/builtin.ts';
import { localConnection } from '../../../connection/types/local.ts';
import type { Inventory, InventoryHost } from '../../../inventory/inventory.ts';
import { partsOf } from '../../../inventory/parts.ts';
import { type Written, writtenHost, writtenVars } from '../../../inventory/vars/as-written.ts';
import { extraVarPlace, noExtraVars } from '../../../inventory/vars/extra-vars.ts';
import { writtenVar } from '../../../inventory/vars/templates.ts';
import type { Playbook } from '../../../model/play.ts';
import type { RunOptions } from '../../../run/options.ts';
import { isRegularPath } from '../../../util/files/folders.ts';
import { revealValue } from '../../../util/secrets/secret.ts';
import { readablePasswords } from '../../../vault/current.ts';
import type { ExternalContext } from './jobs.ts';

/** The input of a run for another program. @param playHosts may include the implicit `localhost` */
export function externalContext(
  playbook: Playbook,
  options: RunOptions,
  playHosts: readonly InventoryHost[] = [],
): ExternalContext {
  const { inventory, extraVars: extra = noExtraVars } = options;
  const { ansibleSources = [], folderPaths = [], folders, read } = partsOf(inventory) ?? {};
  const mergesMaps = folders?.hashBehaviour === 'merge';
  const isLocal = ({ vars }: InventoryHost) =>
    localConnection.names.includes(String(revealValue(writtenVar(vars, 'ansible_connection').value)));
  return {
    inventory: {
      sources: ansibleSources,
      isUnread: read !== undefined,
      varsFolders: folderPaths,
      playbookFolder: inventory.playbookFolder,
      mergesMaps,
      groups: inventory.groups,
      localHosts: [...inventory.hosts.values(), ...playHosts].filter(isLocal).map(({ name }) => name),
      translate: async () => translate((await read?.()) ?? inventory, mergesMaps || folderPaths.length === 0),
    },
    extraVars: writtenVars(extra.vars),
    extraFiles: Object.keys(mergesMaps ? {} : extra.vars).flatMap((name) => {
      const { file, line } = extraVarPlace(extra, name);
      return file && line && isRegularPath(file) ? [[name, resolve(file)] as const] : [];
    }),
    connections: [...builtinConnections, ...(playbook.connections ?? []), ...(options.connections ?? [])],
    options,
    vaultPasswords: readablePasswords,
  };
}

/** @param isComplete also includes the variables of `group_vars` and `host_vars` */
function translate(
  inventory: Inventory,
  isComplete: boolean,
): Awaited<ReturnType<ExternalContext['inventory']['translate']>> {
  const common = new Map<string, Written>();
  const hosts = [...inventory.hosts].map(([name, host]) => {
    const written = writtenHost(host);
    const vars = new Map<string, Written>();
    for (const [variable, value] of written.vars) {
      const from = host.definitions(variable).at(-1)?.from ?? '';
      if (from === 'group all') common.set(variable, value);
      if (isComplete || !/^group all$|(?:group|host)_vars\//.test(from)) vars.set(variable, value);
    }
    return [name, { ...written, vars }] as const;
  });
  return { hosts: new Map(hosts), common, groups: inventory.groups };
}
