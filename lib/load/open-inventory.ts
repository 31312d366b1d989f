import { stat } from 'node:fs/promises';
import { resolve } from 'node:path';
import { type AnsibleConfig, readAnsibleConfig, withLoginUser } from '../inventory/ansible-cfg/config.ts';
import type { Inventory } from '../inventory/inventory.ts';
import { type InventorySource, loadInventory } from '../inventory/load.ts';
import { inputError, type PlayError } from '../util/errors.ts';
import { formatSize } from '../util/text/size.ts';
import { isAnsiblePlaybook, playbookFolder } from './find-playbook.ts';
import { loadCode } from './load-code.ts';
import { loader, loadSeconds } from './loader.ts';

/** Bytes of an inventory that takes seconds to read. */
const LARGE = 1e6;

/** The error of a command without an inventory. @param usage what to type */
export function noInventory(usage: string): PlayError {
  return inputError('no inventory given', {
    next: `${usage}\nor write it into ts-play.config.ts, for all playbooks: export default defineConfig({ inventory: 'inventory.yml' })`,
  });
}

/**
 * Loads what `-i` names, for any command.
 * @param playbook its path, if the command has one: variables next to it override those next to the inventory. Without a
 * playbook, those in the current folder do, as in Ansible
 * @param user the login user of the options: templates must see it in place of `remote_user`
 * @param isLimited whether the command has a limit, so that it needs only some `host_vars`
 * @throws PlayError `input`
 */
export async function openInventory(
  given: InventorySource | readonly InventorySource[],
  playbook = '',
  user?: string,
  isLimited = false,
): Promise<Inventory> {
  await Promise.all([given].flat().map(announceLarge));
  return loadInventory(given, {
    ansible: ansibleConfig(playbook, user),
    playbookFolder: playbookFolder(playbook),
    loadModule: (file) => loadCode(resolve(file), 'inventory'),
    seconds: loadSeconds(),
    isLazy: isLimited,
  });
}

/** Reads `ansible.cfg`, and reports which settings apply. The arguments are the same as for {@link openInventory}. */
export function ansibleConfig(playbook: string, user: string | undefined): AnsibleConfig {
  const isYaml = isAnsiblePlaybook(playbook);
  const ansible = readAnsibleConfig(undefined, isYaml);
  // Ansible applies all settings to a YAML playbook, so the summary would be incomplete.
  if (!isYaml && ansible.summary !== undefined) loader().notice(ansible.summary);
  return withLoginUser(ansible, user);
}

/** The parser blocks the process, so no timer could show that it is still working. */
async function announceLarge(source: InventorySource): Promise<void> {
  if (typeof source !== 'string') return;
  // A list of hosts is no file. The loader reports other errors.
  const { size } = await stat(source).catch(() => ({ size: 0 }));
  if (size >= LARGE) loader().notice(`ts-play: reading ${source} (${formatSize(size, 1000)}) …`);
}
