import type { Draft } from './draft.ts';
import type { GroupNode } from './inventory.ts';
import { groupLayers, merged, type VarsFolders } from './vars/precedence.ts';

/** The groups as they are written: each with its own hosts, children and variables. */
export function treeOf(draft: Draft, folders: VarsFolders): ReadonlyMap<string, GroupNode> {
  return new Map(
    [...draft.groups.values()].map((group) => [
      group.name,
      {
        hosts: [...group.hosts],
        children: [...group.children].map((child) => child.name),
        vars: Object.fromEntries(
          [...merged(groupLayers([group], folders), folders.hashBehaviour)].map(([variable, { value }]) => [
            variable,
            value,
          ]),
        ),
      },
    ]),
  );
}
