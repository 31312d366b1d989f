import type { GroupNode, Inventory, InventoryHost } from '../../inventory/inventory.ts';
import { Secret } from '../../util/secrets/secret.ts';

/** The variables of a host, as they are shown. */
export type VarsOfHost = (host: InventoryHost) => Readonly<Record<string, unknown>>;

type Listed = Partial<Record<'children' | 'hosts', readonly string[]>>;

/**
 * The inventory in the format of `ansible-inventory --list`, which inventory scripts have, too.
 * @param chosen the hosts to list; the groups are complete
 */
export function listOf(
  { tree = new Map<string, GroupNode>(), hosts }: Pick<Inventory, 'tree' | 'hosts'>,
  chosen: ReadonlySet<string>,
  varsOf: VarsOfHost,
): object {
  const groups = [...tree].flatMap(([name, node]) => {
    const listed = listedGroup(name, node, chosen);
    return Object.keys(listed).length === 0 ? [] : [[name, listed] as const];
  });
  const hostvars = [...hosts.values()]
    .filter(({ name }) => chosen.has(name))
    .map((host) => [host.name, varsOf(host)] as const)
    .filter(([, vars]) => Object.keys(vars).length > 0);
  return { _meta: { hostvars: Object.fromEntries(hostvars) }, ...Object.fromEntries(groups) };
}

/** The hosts of `all` are those of its children. */
function listedGroup(name: string, { hosts, children }: GroupNode, chosen: ReadonlySet<string>): Listed {
  const own = name === 'all' ? [] : hosts.filter((host) => chosen.has(host));
  return { ...(children.length > 0 ? { children } : {}), ...(own.length > 0 ? { hosts: own } : {}) };
}

/** JSON as `ansible-inventory` prints it: sorted, with four spaces. */
export function toJson(value: unknown): string {
  return JSON.stringify(sorted(value), undefined, 4);
}

/** A copy with the keys of all maps in order. */
function sorted(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(sorted);
  if (typeof value !== 'object' || value === null || value instanceof Secret) return value;
  const entries = Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1));
  return Object.fromEntries(entries.map(([key, item]) => [key, sorted(item)]));
}
