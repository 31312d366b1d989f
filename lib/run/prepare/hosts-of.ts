import { loginVariable, withRemoteUser } from '../../connection/host-login.ts';
import type { Inventory, InventoryHost } from '../../inventory/inventory.ts';
import { partsOf } from '../../inventory/parts.ts';
import { limitHosts, selectHosts, type Warn } from '../../inventory/patterns/patterns.ts';
import { parseTerms } from '../../inventory/patterns/terms.ts';
import { varsOf } from '../../inventory/vars/boolean-words.ts';
import { bindHost, overlay } from '../../inventory/vars/templates.ts';
import type { LoginVars } from '../../model/external.ts';
import type { Lock, Play } from '../../model/play.ts';
import { asPlayError, filePlace, inputError } from '../../util/errors.ts';

/** The controller, as `localhost`. Used if the inventory has no host or group with this name. */
export const CONTROLLER: InventoryHost = {
  name: 'localhost',
  vars: { ansible_connection: 'local', ansible_become: false },
  groups: [],
  place: () => ({}),
  definitions: () => [],
};

/** The hosts that a pattern matches, or the reason why there are none. */
export interface MatchedHosts {
  readonly hosts: readonly InventoryHost[];
  /** All matching names, if a worker's inventory lacks some of these hosts. */
  readonly names?: readonly string[];
  readonly none?: string;
  /** The inventory leaves these groups empty on purpose. */
  readonly isIntended?: boolean;
}

/** The hosts of a play. @throws PlayError `input` with the play's name */
export function playHosts(play: string, pattern: string, inventory: Inventory, warn: Warn): MatchedHosts {
  if (pattern === CONTROLLER.name && !inventory.hosts.has(pattern) && !inventory.groups.has(pattern)) {
    return { hosts: [bindHost(CONTROLLER, inventory)] };
  }
  return matchHosts(pattern, inventory, `hosts of play "${play}"`, warn);
}

/** The hosts that `--limit` selects. @throws PlayError `input` */
export function withinLimit(
  hosts: readonly InventoryHost[],
  limit: string | undefined,
  inventory: Inventory,
  warn?: Warn,
): readonly InventoryHost[] {
  if (limit === undefined) return hosts;
  try {
    const all = hosts.map(({ name }) => name);
    const names = new Set(limitHosts(all, limit, inventory, undefined, (text) => warn?.(`--limit: ${text}`)));
    return hosts.filter(({ name }) => names.has(name));
  } catch (thrown) {
    throw asPlayError(thrown, 'input', { file: '--limit' });
  }
}

/** A host with the login of a play. Warns if the inventory overrides `remoteUser`. @throws PlayError `input` */
export function withPlayLogin(host: InventoryHost, { name, remoteUser }: Play, warn: Warn): InventoryHost {
  if (remoteUser === undefined || host === CONTROLLER) return host;
  if (remoteUser.trim() === '')
    throw inputError(`remoteUser of play "${name}" is empty`, { next: 'name a user, or remove remoteUser' });
  const variable = loginVariable(host);
  if (variable && host.vars[variable] !== remoteUser && host.place(variable).file !== '-e')
    warn(
      `${variable} (${filePlace(host.place(variable))}) overrides remoteUser of play "${name}"; to set only a default login, use -u`,
    );
  return withRemoteUser(host, remoteUser);
}

/** The host that a task names in `on`. @throws PlayError `input` */
export function namedHost(name: string, inventory: Inventory): InventoryHost {
  const host = inventory.hosts.get(name);
  if (host !== undefined) return host;
  if (name === CONTROLLER.name) return bindHost(CONTROLLER, inventory);
  throw inputError(`the inventory has no host ${name}`);
}

/** The same for another program, which can add hosts. Such a host has only the defaults of `ansible.cfg`. */
export function externalHost(name: string, inventory: Inventory): InventoryHost {
  if (inventory.hosts.has(name) || name === CONTROLLER.name) return namedHost(name, inventory);
  return hostWithLogin(name, {}, inventory);
}

/** Fills an inventory that only another program has read. Its hosts have only their connection variables. */
export function withExternalHosts(
  inventory: Inventory,
  logins: Readonly<Record<string, LoginVars>>,
): Inventory {
  const hosts = Object.entries(logins).map(([name, login]) => hostWithLogin(name, login, inventory));
  return { ...inventory, hosts: new Map(hosts.map((host) => [host.name, host])) };
}

function hostWithLogin(name: string, login: LoginVars, inventory: Inventory): InventoryHost {
  const defaults = partsOf(inventory)?.folders.defaults;
  const isDefault = (variable: string) => !Object.hasOwn(login, variable);
  const place = (variable: string) =>
    (isDefault(variable) && defaults?.get(variable)?.place) || {
      file: inventory.sources.join(', ') || 'the inventory',
    };
  const vars = overlay(varsOf(defaults ?? new Map()), login);
  return bindHost({ ...CONTROLLER, name, vars, isDefault, place }, inventory);
}

/** The hosts where a lock is held. @throws PlayError `input` with the lock's name */
export function lockHosts(
  { name, hosts: pattern }: Lock,
  inventory: Inventory,
  warn: Warn,
): readonly InventoryHost[] {
  const { hosts, none } = matchHosts(pattern, inventory, `hosts of the lock "${name}"`, warn);
  if (none !== undefined) warn(`the lock "${name}" has no effect, because it has no hosts: ${none}`);
  return hosts;
}

function matchHosts(pattern: string, inventory: Inventory, where: string, warn: Warn): MatchedHosts {
  const unmatched: string[] = [];
  let names: readonly string[];
  try {
    names = selectHosts(pattern, inventory, (text) => unmatched.push(text));
  } catch (thrown) {
    throw asPlayError(thrown, 'input', { file: where });
  }
  if (names.length === 0) {
    if (unmatched.length > 0) return { hosts: [], none: unmatched.join('; ') };
    const terms = parseTerms(pattern).flatMap(({ role, text }) => (role === 'add' ? text : []));
    const isIntended = terms.every((text) => inventory.emptyGroups?.has(text));
    return { hosts: [], none: whyNone(pattern, terms, inventory), isIntended };
  }
  for (const text of unmatched) warn(`${where}: ${text}`);
  const hosts = names.flatMap((name) => inventory.hosts.get(name) ?? []);
  return hosts.length < names.length ? { hosts, names } : { hosts };
}

function whyNone(pattern: string, terms: readonly string[], { groups, groupPlaces }: Inventory): string {
  const empty = terms
    .filter((text) => groups.get(text)?.length === 0)
    .map((text) => {
      const place = groupPlaces?.get(text);
      return `the group ${text}${place ? ` (${filePlace(place)})` : ''} has no hosts`;
    });
  return empty.join(', ') || `"${pattern}" matches no host`;
}
