import { existsSync } from 'node:fs';
import { dirname } from 'node:path';
import { isUndefinedError } from '../../template/errors.ts';
import type { Scope } from '../../template/scope.ts';
import { LazyMap, Undefined } from '../../template/values.ts';
import { reportAbsentRead } from '../../util/absent-reads.ts';
import type { Place } from '../../util/errors.ts';
import { didYouMean } from '../../util/text/nearest.ts';
import { absolutePath, processPath } from '../../util/working-directory.ts';
import { factBook } from '../facts/book.ts';
import { canBeFact, FACT_VARS, factVar } from '../facts/variables.ts';
import type { Inventory, InventoryHost, Vars } from '../inventory.ts';
import { findHost, hostNames } from '../missing-hosts.ts';
import { findTemplate, readLookup } from './local-files.ts';
import { unavailable } from './unavailable.ts';

/** A host, and the inventory with the other hosts that its templates can refer to. */
export interface HostScope {
  readonly host: InventoryHost;
  readonly inventory: Inventory;
  /** Only for a template file or a role's files: where to look first for the files that it names. */
  readonly folders?: readonly string[];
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
  hostvars: ({ inventory, host: own }, vars, read) =>
    new LazyMap(
      () => hostNames(inventory),
      (name) => {
        const host = findHost(name, inventory);
        if (host?.vaultError) throw host.vaultError;
        return host && allVars(host.vars, { host, inventory }, read, name === own.name ? vars : undefined);
      },
    ),
  vars: (scope, vars, read) => allVars(vars, scope, read),
  playbook_dir: ({ inventory: { playbookFolder } }) => playbookFolder && absolutePath(playbookFolder),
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
  return ({ file = '' }) => {
    // As for Ansible, the folder of the playbook comes before that of the file with the template.
    const folders = () => [
      ...(scope?.folders ?? []),
      scope?.inventory.playbookFolder ?? processPath('.'),
      dirname(file),
    ];
    return {
      read(name) {
        const value = readName(name, vars, scope, readVariable);
        return value === undefined ? usualValue(name, scope) : value;
      },
      advice: (name) =>
        didYouMean(name, [
          ...Object.keys(vars),
          ...(scope === undefined ? [] : [...Object.keys(MAGIC), ...FACT_VARS]),
        ]),
      file: (path) => readLookup(path, folders()),
      template: (name) => findTemplate(name, folders()),
      isIncomplete: () => factBook().isIncomplete,
    };
  };
}

/** What Ansible gives to a variable that nobody sets. `hostvars` does not have it. */
function usualValue(name: string, scope: HostScope | undefined): string | undefined {
  if (name === 'ansible_managed') return 'Ansible managed';
  return name === 'ansible_host' ? scope?.host.name : undefined;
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
  // The getters of facts are not enumerable.
  if (Object.prototype.propertyIsEnumerable.call(vars, name))
    return orUndefined(() => readVariable(vars, name));
  if (scope && canBeFact(name)) return factVar(scope.host.name, name);
  // Files test whether they are rendered in a loop.
  if (scope?.folders && name === 'item') return undefined;
  const refusal = unavailable(name);
  if (refusal !== undefined) throw refusal;
  reportAbsentRead(vars, name);
  return undefined;
}

/** The variables of a host, as `hostvars['web1']` shows them. @param reader those of the template, if the host is its own */
function allVars(vars: Vars, scope: HostScope, readVariable: ReadVariable, reader?: Vars): LazyMap {
  const own = ['inventory_hostname', 'inventory_hostname_short', 'group_names'];
  return new LazyMap(
    () => [...Object.keys(vars), ...own],
    (name) => {
      const value = readName(name, vars, scope, readVariable);
      if (reader && value === undefined) reportAbsentRead(reader, name, true);
      return value;
    },
  );
}

/** The file that names the host first. Hosts that were given with `-i web1,web2` have none. */
export function inventoryFile(host: InventoryHost): string | undefined {
  const { file } = host.place('');
  return file !== undefined && existsSync(file) ? absolutePath(file) : undefined;
}

/** A variable that uses an undefined one is undefined, too: the filter `default` and the test `defined` accept it. */
export function orUndefined(read: () => unknown): unknown {
  try {
    return read();
  } catch (thrown) {
    if (isUndefinedError(thrown)) return new Undefined(() => thrown);
    throw thrown;
  }
}
