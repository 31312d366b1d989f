// Recognizes an Ansible repository by parsing its files. It runs no inventory script or plugin, and decrypts nothing.
import { existsSync, readFileSync, statSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { readAnsibleConfig } from '../../inventory/ansible-cfg/config.ts';
import type { DraftHost } from '../../inventory/draft.ts';
import { draftOf } from '../../inventory/parts.ts';
import { textPart } from '../../inventory/sources/formats.ts';
import { isInventoryName } from '../../inventory/sources/sources.ts';
import { readYaml } from '../../inventory/yaml/yaml-file.ts';
import { configIn } from '../../util/files/find-config.ts';
import { entriesOf } from '../../util/files/folders.ts';
import { orUndefined } from '../../util/or-undefined.ts';
import { isVaultText } from '../../vault/envelope.ts';

/** Where Ansible's sample layouts keep inventories. */
const INVENTORIES = /^(?:inventory|inventories|hosts)\b/;
/** Their playbooks and inventories are tests or belong to others. */
const SKIPPED = /^(?:roles|collections|ansible_collections|molecule|tests?|node_modules|vendor)$/;
const MAX_BYTES = 4e6;

/** Relative paths, the least nested first. Ansible reads the sources in `defaults` if it gets no `-i`. */
export type AnsibleRepository = Readonly<Record<'playbooks' | 'inventories' | 'defaults', readonly string[]>>;

/** Undefined for any other directory. @throws PlayError `input` for a malformed `ansible.cfg` */
export function ansibleRepository(root: string): AnsibleRepository | undefined {
  const config = resolve(root, 'ansible.cfg');
  const test = (check: (text: string, path: string) => boolean) => (path: string) =>
    orUndefined(() => check(readFileSync(join(root, path), 'utf8'), path));
  // Any other directory may be a separate project. An inventory may also belong to a ts-play project.
  const usual = filesIn(root, '', (path) => /^playbooks\b/.test(path) || INVENTORIES.test(path));
  const hasInventory = configIn(root) === undefined && usual.some(test(isInventory));
  if (!existsSync(config) && !hasInventory && !usual.some(test(isPlaybook))) return undefined;
  const env = { ...process.env, ...(existsSync(config) && { ANSIBLE_CONFIG: config }) };
  const all = filesIn(root, '', () => true);
  return {
    playbooks: all.filter(test(isPlaybook)),
    inventories: all.filter(test((text, path) => canBeInventory(text, path) || isInventory(text, path))),
    defaults: readAnsibleConfig({ cwd: resolve(root), env }).settings.inventory ?? [],
  };
}

/** Goes two directories deep, as far as `inventories/staging/hosts`. */
function filesIn(root: string, directory: string, isWanted: (path: string) => boolean): readonly string[] {
  const entries = entriesOf(join(root, directory))
    .filter((name) => isInventoryName(name) && !SKIPPED.test(name))
    .map(
      (name) => [join(directory, name), orUndefined(() => statSync(join(root, directory, name)))] as const,
    );
  const below = entries.filter(([path, stats]) => stats?.isDirectory() && isWanted(path));
  return [
    ...entries.filter(([, stats]) => stats?.isFile() && stats.size < MAX_BYTES).map(([path]) => path),
    ...(directory.includes('/') ? [] : below.flatMap(([path]) => filesIn(root, path, isWanted))),
  ];
}

function isPlaybook(text: string, path: string): boolean {
  const plays = /\.ya?ml$/.test(path) ? readYaml(text, path).data : undefined;
  const isPlay = (keys: readonly string[]) =>
    keys.some((key) => key.split('.').at(-1) === 'import_playbook') ||
    (keys.includes('hosts') &&
      ['roles', 'tasks', 'pre_tasks', 'post_tasks'].some((key) => keys.includes(key)));
  return Array.isArray(plays) && plays.some((play) => isPlay(Object.keys(play ?? {})));
}

/** Words and `name=value` lines are also valid INI hosts, so a host needs a name, and a group or a connection variable. */
function isInventory(text: string, path: string): boolean {
  const part = textPart(text, path);
  // Ansible's plugins accept only files that are named after them.
  if (part.plugin) return basename(path).includes(part.plugin.name.replace(/.*\./, ''));
  const { hosts, ungrouped } = draftOf([part]);
  const isHost = ({ name, vars }: DraftHost) =>
    !ungrouped.hosts.has(name) || [...vars.keys()].some((key) => key.startsWith('ansible_'));
  return [...hosts.keys()].every((name) => !name.includes('=')) && [...hosts.values()].some(isHost);
}

/** A script, an encrypted file or a plain list of hosts counts only in the usual place of an inventory. */
function canBeInventory(text: string, path: string): boolean {
  if (!INVENTORIES.test(path)) return false;
  return text.startsWith('#!') || isVaultText(text) || textPart(text, path).kind === 'INI';
}
