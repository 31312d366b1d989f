import { inputError } from '../util/errors.ts';
import { Mistakes } from '../util/mistakes.ts';
import { buildInventory } from './build.ts';
import { Draft } from './draft.ts';
import type { Inventory } from './inventory.ts';
import type { Part } from './sources/formats.ts';
import type { VarsFolders } from './vars/precedence.ts';

/** Everything that an inventory was made from. */
export interface Parts {
  readonly parts: readonly Part[];
  /** The files and folders that were given. */
  readonly sources: readonly string[];
  readonly folders: VarsFolders;
  /** The absolute paths and lists of hosts from which Ansible can read the same inventory, if there are any. */
  readonly ansibleSources?: readonly string[];
  /** The absolute paths of `folders`. */
  readonly folderPaths?: readonly string[];
  /** Set if the inventory is empty because Ansible reads its sources. Reads them with ts-play's parsers. */
  readonly read?: () => Promise<Inventory>;
  /** The warnings about ansible.cfg that are untrue if Ansible runs a part of the playbook. */
  readonly pluginWarnings?: readonly string[] | undefined;
}

/** By the groups of an inventory: they stay the same object when its hosts get extra variables. */
const known = new WeakMap<Inventory['groups'], Parts>();

/** The groups and hosts of all parts; later parts override earlier ones. @throws PlayError `input` */
export function draftOf(parts: readonly Part[]): Draft {
  const [first] = parts;
  if (first !== undefined && parts.every(({ isEmpty }) => isEmpty)) {
    throw inputError('the inventory is empty', {
      where: { file: first.file },
      next: 'name the hosts, as in\nall:\n  hosts:\n    web1:',
    });
  }
  const draft = new Draft();
  const mistakes = new Mistakes();
  for (const part of parts) if (!draft.hasTooManyHosts) mistakes.attempt(() => part.addTo(draft));
  mistakes.refuse();
  return draft;
}

/** Makes an inventory from a draft of these parts. */
export function inventoryOf(draft: Draft, made: Parts): Inventory {
  const inventory = buildInventory(draft, made.sources, made.folders);
  known.set(inventory.groups, made);
  return inventory;
}

/** What an inventory was made from; undefined if it was not read by this library. */
export function partsOf({ groups }: Inventory): Parts | undefined {
  return known.get(groups);
}

/** The same inventory with another text for one of its files. @throws PlayError `input` */
export function withPart(made: Parts, part: Part): Inventory {
  const parts = made.parts.map((each) => (each.file === part.file ? part : each));
  return inventoryOf(draftOf(parts), { ...made, parts, ansibleSources: [] });
}
