import type { PlayError } from '../../util/errors.ts';
import type { Definition, DraftGroup, DraftHost } from '../draft.ts';
import type { HashBehaviour, VarDefinition } from '../inventory.ts';
import { mergeMaps } from './merge.ts';

/** Variables that have the same precedence: those of a group or host of the inventory, or of one file. */
export interface Layer {
  /** Who sets them, for people: `group web`, `host web1` or `group_vars/web.yml`. */
  readonly from: string;
  readonly vars: ReadonlyMap<string, Definition>;
  /** Why the file could not be decrypted. Its variables are then unknown. */
  readonly vaultError?: PlayError;
  /** The text of a file that is parsed when `vars` is first read. */
  readonly lazyText?: string;
}

/** The variables of one folder with `group_vars` and `host_vars`: by name, one layer for each file. */
export interface FolderVars {
  readonly groups: ReadonlyMap<string, readonly Layer[]>;
  readonly hosts: ReadonlyMap<string, readonly Layer[]>;
}

/** The folders whose `group_vars` and `host_vars` apply, and what `ansible.cfg` says about variables. */
export interface VarsFolders {
  /** Variables below all others. */
  readonly defaults?: Layer['vars'] | undefined;
  readonly hashBehaviour?: HashBehaviour | undefined;
  /** One for each source of the inventory, in their order. */
  readonly inventory: readonly FolderVars[];
  /** The playbook's, if there is a playbook. */
  readonly playbook: readonly FolderVars[];
}

/**
 * All variables that a host gets from its groups, lowest precedence first. This is Ansible's order: the inventory itself,
 * `group_vars/all` of the inventory and of the playbook, then `group_vars` of the other groups in the same way.
 * @param groups sorted by depth, priority and name, so that `all` is the first
 */
export function groupLayers(
  groups: readonly DraftGroup[],
  { inventory, playbook }: VarsFolders,
): readonly Layer[] {
  const [all, ...others] = groups;
  const inFolders = (folders: readonly FolderVars[], of: readonly (DraftGroup | undefined)[]) =>
    folders.flatMap((folder) => of.flatMap((group) => (group && folder.groups.get(group.name)) ?? []));
  return lastOfEach([
    ...groups.map(({ name, vars }) => ({ from: `group ${name}`, vars })),
    ...inFolders(inventory, [all]),
    ...inFolders(playbook, [all]),
    ...inFolders(inventory, others),
    ...inFolders(playbook, others),
  ]);
}

/** The variables of the host itself, lowest precedence first. They override those of its groups. */
export function hostLayers(
  { name, vars }: DraftHost,
  { inventory, playbook }: VarsFolders,
): readonly Layer[] {
  const inFolders = [...inventory, ...playbook].flatMap((folder) => folder.hosts.get(name) ?? []);
  return lastOfEach([{ from: `host ${name}`, vars }, ...inFolders]);
}

/** The variables of all layers: later ones replace earlier ones, or are merged into them. */
export function merged(
  layers: readonly Pick<Layer, 'vars'>[],
  how?: HashBehaviour,
): ReadonlyMap<string, Definition> {
  if (how === 'merge') return withMergedMaps(layers);
  const [first, second] = layers;
  if (first !== undefined && second === undefined) return first.vars;
  return new Map(layers.flatMap(({ vars }) => [...vars]));
}

function withMergedMaps(layers: readonly Pick<Layer, 'vars'>[]): ReadonlyMap<string, Definition> {
  const all = new Map<string, Definition>();
  const whole = ({ before, ...own }: Definition): Definition => mergeMaps(before && whole(before), own);
  for (const { vars } of layers)
    for (const [name, each] of vars) all.set(name, mergeMaps(all.get(name), whole(each)));
  return all;
}

/** Every definition of a variable, lowest precedence first. */
export function definitionsIn(layers: readonly Layer[], variable: string): readonly VarDefinition[] {
  return layers.flatMap(({ from, vars }) => {
    const found: VarDefinition[] = [];
    for (let each = vars.get(variable); each !== undefined; each = each.before) {
      found.unshift({ value: each.value, place: each.place, from });
    }
    return found;
  });
}

/** A file that is read for two reasons, because the playbook is next to the inventory, counts where it counts most. */
function lastOfEach(layers: readonly Layer[]): readonly Layer[] {
  return [...new Set(layers.toReversed())].reverse();
}
