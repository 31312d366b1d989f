import { readFileSync } from 'node:fs';
import { dirname, relative } from 'node:path';
import type { Inventory } from '../../inventory/inventory.ts';
import type { RoleSource } from '../../model/role-source.ts';
import { someOf } from '../../util/text/some-of.ts';
import { inventoryHead, inventoryPartOf, inventoryText, roleText } from './type-text.ts';

/** The text of a file of types, with the line ends that it was written with. */
export function readTypes(file: string): string {
  return readFileSync(file, 'utf8').replaceAll('\r\n', '\n');
}

/** The sources of an inventory, as the file of types names them. */
export function sourcesFor(file: string, { sources }: Inventory): readonly string[] {
  return sources.map((source) => relative(dirname(file), source));
}

/**
 * A sentence that says what the file of types has wrong; undefined if it is up to date. An inventory counts only if the file was
 * written for it.
 */
export function staleTypes(
  file: string,
  roles: readonly RoleSource[],
  inventory: Inventory | undefined,
): string | undefined {
  const text = readTypes(file);
  const stale = roles.filter((role) => !text.includes(roleText(role))).map(({ name }) => `role ${name}`);
  const [written, sources] = [inventoryPartOf(text), inventory ? sourcesFor(file, inventory) : []];
  const isDecrypted = inventory && [...inventory.hosts.values()].every((host) => !host.vaultError);
  if (isDecrypted && written.startsWith(inventoryHead(sources)))
    stale.push(...changedNames(written, inventoryText(inventory, sources)));
  const all = [...new Set(stale)];
  return all.length === 0
    ? undefined
    : `the types in ${relative('.', file)} are stale for ${someOf(all, 5)}: run ts-play types`;
}

/** Each variable has one line. */
function changedNames(before: string, after: string): readonly string[] {
  const [a, b] = [new Set(before.split('\n')), new Set(after.split('\n'))];
  return [...a.symmetricDifference(b)].flatMap((line) => /readonly (\S+):/.exec(line)?.[1] ?? []);
}
