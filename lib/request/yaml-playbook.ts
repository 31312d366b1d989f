// Opens the request of a YAML playbook. Ansible reads the inventory and the variables, unless only ts-play can read them.

import { existsSync } from 'node:fs';
import type { Inventory } from '../inventory/inventory.ts';
import { draftOf, inventoryOf } from '../inventory/parts.ts';
import { isHostList } from '../inventory/sources/host-list.ts';
import { findSource, type Source } from '../inventory/sources/sources.ts';
import { parseExtraVars } from '../inventory/vars/extra-vars.ts';
import { duplicateKeys } from '../inventory/yaml/duplicate-keys.ts';
import type { RequestContext } from '../job/check-request.ts';
import type { Settled, Sources } from '../job/open.ts';
import { wholeYamlPlaybook } from '../load/load-playbook.ts';
import { ansibleConfig, openInventory } from '../load/open-inventory.ts';
import type { Playbook } from '../model/play.ts';
import type { RunRequest } from '../model/results/run-request.ts';
import { isRegularPath } from '../util/files/folders.ts';
import { absolutePath, processPath, workingDirectory } from '../util/working-directory.ts';
import { readSources } from './sources.ts';

type Caller = Pick<RequestContext, 'inventory' | 'connect' | 'connections'> & {
  readonly needsInventory?: boolean;
};

/** @throws PlayError `input` */
export async function openYamlPlaybook(
  settled: Settled,
  usage: string,
  caller: Caller,
): Promise<readonly [Playbook, Sources]> {
  const { request, settings } = settled;
  const { playbook, extraVars = [], ansibleArgs = [], becomeUser, vars = {} } = request;
  const args = [...ansibleArgs, ...(becomeUser === undefined ? [] : [`--become-user=${becomeUser}`])];
  const sources = await Promise.all(
    // Ansible reports a directory without an inventory.
    [request.inventory ?? []]
      .flat()
      .map((given) => (isHostList(given) ? given : processPath(given)))
      .map((given) => findSource(given).catch((): Source => ({ given, files: [] }))),
  );
  // A program's own connection may read any variable of a host.
  const isShared = caller.needsInventory ?? caller.inventory ?? caller.connect ?? caller.connections;
  const hasPipe = extraVars.some((text) => text.startsWith('@') && isPipe(processPath(text.slice(1))));
  if (isShared || hasPipe || request.ownInventory || request.redacted || !sources.every(canAnsibleRead))
    return [await wholeYamlPlaybook(playbook, { args }), await readSources(settled, usage, caller.inventory)];
  duplicateKeys().areAllowed = true;
  // The journal stores the command line, so it must know which values to mask.
  const extra = await parseExtraVars(
    extraVars.filter((text) => /^\s*[^@\s]/.test(text)),
    workingDirectory(),
    settings,
  );
  const command = {
    args: [...args, ...extraVars.map((text) => `--extra-vars=${text.trim()}`)],
    parsedVars: Object.keys(extra.vars).filter((name) => !Object.hasOwn(vars, name)),
  };
  return [
    await wholeYamlPlaybook(playbook, command),
    { inventory: unreadInventory(sources, request), extra },
  ];
}

/** Before 2.19, Ansible ignores the INI files in a directory. */
function canAnsibleRead({ given, files = [] }: Source): boolean {
  return !files.some(
    (file) => /\.[cm]?[jt]s$/.test(file) || isPipe(file) || (file !== given && file.endsWith('.ini')),
  );
}

function isPipe(path: string): boolean {
  return absolutePath(path) !== '/dev/null' && existsSync(path) && !isRegularPath(path);
}

/** An inventory without hosts, which has the connection settings of `ansible.cfg`. */
function unreadInventory(sources: readonly Source[], { playbook, user }: RunRequest): Inventory {
  const { vars, warnings, settings } = ansibleConfig(playbook, user);
  const draft = draftOf([]);
  draft.warnings.push(...warnings);
  return inventoryOf(draft, {
    parts: [],
    sources: sources.flatMap(({ given, files }) => (files ? given : [])),
    ansibleSources: sources.map(({ given, files }) => (files ? absolutePath(given) : given)),
    folderPaths: sources.flatMap(({ folder }) => (folder === undefined ? [] : absolutePath(folder))),
    folders: { inventory: [], playbook: [], defaults: vars, hashBehaviour: settings.hashBehaviour },
    read: () =>
      openInventory(
        sources.map(({ given }) => given),
        playbook,
        user,
      ),
  });
}
