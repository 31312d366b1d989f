import { existsSync, readFileSync, statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { reserve } from '../../template/budget.ts';
import { isUndefinedError } from '../../template/errors.ts';
import type { Scope } from '../../template/scope.ts';
import { LazyMap, Undefined } from '../../template/values.ts';
import { inputError, messageOf, type Place } from '../../util/errors.ts';
import { expandHome } from '../../util/files/home.ts';
import { didYouMean } from '../../util/text/nearest.ts';
import type { Inventory, InventoryHost, Vars } from '../inventory.ts';
import { unavailable } from './unavailable.ts';

/** A host, and the inventory with the other hosts that its templates can refer to. */
export interface HostScope {
  readonly host: InventoryHost;
  readonly inventory: Inventory;
}

/** Variables that Ansible sets itself and that are known from the inventory alone. */
const MAGIC: Readonly<Record<string, (scope: HostScope, vars: Vars, read: ReadVariable) => unknown>> = {
  inventory_hostname: ({ host }) => host.name,
  inventory_hostname_short: ({ host }) => host.name.split('.')[0],
  group_names: ({ host }) => host.groups.filter((name) => name !== 'all').sort(),
  groups: ({ inventory: { groups } }) =>
    new LazyMap(
      () => [...groups.keys()],
      (name) => groups.get(name),
    ),
  hostvars: ({ inventory }, _, read) =>
    new LazyMap(
      () => [...inventory.hosts.keys()],
      (name) => {
        const host = inventory.hosts.get(name);
        return host && allVars(host.vars, { host, inventory }, read);
      },
    ),
  vars: (scope, vars, read) => allVars(vars, scope, read),
  playbook_dir: ({ inventory: { playbookFolder } }) => playbookFolder && resolve(playbookFolder),
  inventory_file: ({ host }) => inventoryFile(host),
  inventory_dir: ({ host }) => {
    const file = inventoryFile(host);
    return file && dirname(file);
  },
};

/** Reads a variable for a template. */
export type ReadVariable = (vars: Vars, name: string) => unknown;

/** The names that templates in these variables can use. `where` is the place of one of them. */
export function scopeOf(
  vars: Vars,
  scope: HostScope | undefined,
  readVariable: ReadVariable,
): (where: Place) => Scope {
  return (where) => ({
    read: (name) => readName(name, vars, scope, readVariable),
    advice: (name) =>
      didYouMean(name, [...Object.keys(vars), ...(scope === undefined ? [] : Object.keys(MAGIC))]),
    file: (path) => readLookup(path, where, scope?.inventory.playbookFolder),
  });
}

function readName(
  name: string,
  vars: Vars,
  scope: HostScope | undefined,
  readVariable: ReadVariable,
): unknown {
  const magic = Object.hasOwn(MAGIC, name) ? MAGIC[name] : undefined;
  const value = scope && magic?.(scope, vars, readVariable);
  if (value !== undefined) return value;
  if (Object.hasOwn(vars, name)) {
    try {
      return readVariable(vars, name);
    } catch (thrown) {
      // The filter "default" and the test "defined" accept it.
      if (isUndefinedError(thrown)) return new Undefined(() => thrown);
      throw thrown;
    }
  }
  const refusal = unavailable(name);
  if (refusal !== undefined) throw refusal;
  return undefined;
}

/** The variables of a host, as `hostvars['web1']` shows them. */
function allVars(vars: Vars, scope: HostScope, readVariable: ReadVariable): LazyMap {
  const own = ['inventory_hostname', 'inventory_hostname_short', 'group_names'];
  return new LazyMap(
    () => [...Object.keys(vars), ...own],
    (name) => readName(name, vars, scope, readVariable),
  );
}

/** The file that names the host first. Hosts that were given with `-i web1,web2` have none. */
function inventoryFile(host: InventoryHost): string | undefined {
  const { file } = host.place('');
  return file !== undefined && existsSync(file) ? resolve(file) : undefined;
}

/** A relative path starts from the folder of the playbook, as for Ansible, or else from the file with the template. */
function readLookup(path: string, { file = '' }: Place, playbookFolder = process.cwd()): string {
  const expanded = expandHome(path);
  const folders = [resolve(playbookFolder), dirname(resolve(file))];
  const candidates = folders.flatMap((folder) => [
    resolve(folder, 'files', expanded),
    resolve(folder, expanded),
  ]);
  const found = candidates.find((each) => existsSync(each));
  try {
    if (found !== undefined) {
      reserve(statSync(found).size);
      return readFileSync(found, 'utf8');
    }
  } catch (error) {
    throw inputError(`the file "${path}" of a lookup can't be read`, {
      why: messageOf(error),
      cause: error,
    });
  }
  throw inputError(`the file "${path}" of a lookup does not exist`, {
    why: `it is in none of these places:\n${[...new Set(candidates)].join('\n')}`,
    next: 'correct the path',
  });
}
