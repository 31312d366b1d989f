import type { Item } from '../../../report/record/item.ts';

export const GROUPINGS = ['host', 'role'] as const;

/** By host: host, role, task. By role: role, task, host. A level that does not divide its group is left out. */
export type Grouping = (typeof GROUPINGS)[number];

export interface Group {
  /** The labels from the top to this group: unique in the tree. */
  readonly key: string;
  readonly label: string;
  readonly items: readonly Item[];
  /** Empty if the items are directly below. */
  readonly groups: readonly Group[];
}

/** A visible line of the tree. Levels count from 1. */
export type Row =
  | { readonly level: number; readonly group: Group; readonly isOpen: boolean }
  | { readonly level: number; readonly item: Item; readonly label: string };

const LABELS = {
  host: [({ host }: Item) => host, ({ section }: Item) => section],
  role: [({ section }: Item) => section, ({ title }: Item) => title],
} as const;

/** The text of an item at the end of a branch: what the groups above it don't say. */
const LEAF = { host: ({ title }: Item) => title, role: ({ host }: Item) => host } as const;

export function treeOf(items: readonly Item[], by: Grouping): readonly Group[] {
  const [first, second] = LABELS[by];
  return groupsOf(items, first, '').map((group) => {
    const groups = groupsOf(group.items, second, `${group.key}\n`);
    return { ...group, groups: groups.length > 1 ? groups : [] };
  });
}

/** The keys of the groups that contain an item. */
export function keysOf(item: Item, by: Grouping): readonly string[] {
  const [first, second] = LABELS[by];
  return [first(item), `${first(item)}\n${second(item)}`];
}

export function rowsOf(
  groups: readonly Group[],
  by: Grouping,
  isOpen: (key: string) => boolean,
  level = 1,
): readonly Row[] {
  const rows: Row[] = [];
  for (const group of groups) {
    const open = isOpen(group.key);
    rows.push({ level, group, isOpen: open });
    if (!open) continue;
    if (group.groups.length > 0) {
      for (const row of rowsOf(group.groups, by, isOpen, level + 1)) rows.push(row);
    } else {
      for (const item of group.items) rows.push({ level: level + 1, item, label: LEAF[by](item) });
    }
  }
  return rows;
}

function groupsOf(items: readonly Item[], label: (item: Item) => string, prefix: string): readonly Group[] {
  return [...Map.groupBy(items, label)].map(([name, members]) => ({
    key: `${prefix}${name}`,
    label: name,
    items: members,
    groups: [],
  }));
}
