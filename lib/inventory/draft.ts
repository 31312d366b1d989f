import { inputError, type Place, type PlayError } from '../util/errors.ts';
import { LIMITS } from '../util/limits.ts';
import type { Doubt, Value } from './inventory.ts';
import { groupKeys } from './yaml/schema.ts';

/** A variable's value and where it was written. */
export interface Definition {
  readonly value: Value;
  readonly place: Place;
  /** Where the first template in the value is. */
  readonly template?: Place | undefined;
  /** The text of a value from INI, which has no types: a schema may read it in another way. */
  readonly text?: string;
  /** The value with the text of each unquoted `yes`, `no`, `on` and `off`, if it has any. */
  readonly words?: Value | undefined;
  /** The definition that this one replaced, in the same group or host. */
  readonly before?: Definition;
}

export interface DraftGroup {
  readonly name: string;
  /** Where the group was first named; `undefined` for `all` and `ungrouped`, which always exist. */
  readonly place: Place | undefined;
  readonly vars: Map<string, Definition>;
  /** Names of the hosts listed in the group itself, not in its children. */
  readonly hosts: Set<string>;
  /** It has the line `hosts: {}`: it is empty on purpose. */
  isEmpty: boolean;
  readonly children: Set<DraftGroup>;
  readonly parents: Set<DraftGroup>;
  /** `ansible_group_priority`: among groups of the same depth, the variables of the higher priority win. */
  priority: number;
}

export interface DraftHost {
  readonly name: string;
  /** Where the host was first named. */
  readonly place: Place;
  readonly vars: Map<string, Definition>;
}

/** Groups and hosts while the file is being read; `all` and `ungrouped` exist from the start, as in Ansible. */
export class Draft {
  readonly groups = new Map<string, DraftGroup>();
  readonly hosts = new Map<string, DraftHost>();
  readonly all = this.group('all');
  readonly ungrouped = this.group('ungrouped');
  /** What is suspicious but allowed, one sentence each. */
  readonly warnings: string[] = [];
  readonly doubts: Doubt[] = [];
  /** Whether a host was rejected because of the limit. Reading on would only repeat that error. */
  hasTooManyHosts = false;

  constructor() {
    link(this.all, this.ungrouped);
  }

  /** Adds a warning that stops the run of a playbook. @param variable limits that to playbooks that use it */
  doubt(code: Doubt['code'], text: string, variable?: string): void {
    this.warnings.push(text);
    this.doubts.push({ text, code, ...(variable !== undefined && { variable }) });
  }

  /** The group of this name; created when it is new. */
  group(name: string, place?: Place): DraftGroup {
    return this.groups.getOrInsertComputed(name, () => ({
      name,
      place,
      vars: new Map(),
      hosts: new Set(),
      isEmpty: false,
      children: new Set(),
      parents: new Set(),
      priority: 1,
    }));
  }

  /**
   * The host of this name, added to the group; created when it is new.
   * @param port the port after the name, as in `web1:2222`. It counts only where the host is first named, as in Ansible
   * @throws PlayError `input` above the limit of hosts
   */
  host(name: string, group: DraftGroup, place: Place, port?: number): DraftHost {
    if (groupKeys.includes(name) && !group.hosts.has(name)) {
      this.doubt(
        'variable-value',
        `"${name}" (${[place.file, place.line ?? []].flat().join(':')}) is read as a host of the group "${group.name}": if it is a key of the group, put it beside "hosts", with the same indentation`,
      );
    }
    group.hosts.add(name);
    const known = this.hosts.get(name);
    if (known !== undefined) return known;
    if (this.hosts.size >= LIMITS.hosts) {
      this.hasTooManyHosts = true;
      throw inputError(`the inventory has more than ${LIMITS.hosts} hosts`, {
        where: place,
        next: 'correct the ranges in its host names, or split it into inventories for separate runs',
      });
    }
    const host: DraftHost = { name, place, vars: new Map() };
    if (port !== undefined) host.vars.set('ansible_port', { value: port, place });
    this.hosts.set(name, host);
    return host;
  }
}

/** Sets a variable; the definition that it replaces stays known. */
export function define(vars: Map<string, Definition>, name: string, definition: Definition): void {
  const before = vars.get(name);
  vars.set(name, before === undefined ? definition : { ...definition, before });
}

/** Sets the priority of a group; null leaves it as it is, as in Ansible. @returns the error, without a place, if it is wrong */
export function setPriority(group: DraftGroup, value: Value): PlayError | undefined {
  if (value === null) return undefined;
  if (!/^-?\d+$/.test(String(value))) {
    return inputError(`ansible_group_priority of the group "${group.name}" must be a whole number`, {
      next: 'write a number, as in ansible_group_priority: 10',
    });
  }
  group.priority = Number(value);
  return undefined;
}

/** Makes a group the child of another one. @returns the error, without a place, if that is impossible */
export function addChild(
  { all, ungrouped }: Draft,
  parent: DraftGroup,
  child: DraftGroup,
): PlayError | undefined {
  const wrong = (why: string) =>
    inputError(`"${child.name}" can't be a child of "${parent.name}"`, {
      why,
      next: `remove "${child.name}" from the children of "${parent.name}"`,
    });
  if (child === all) return wrong('it contains every group');
  if (parent === ungrouped || (child === ungrouped && parent !== all)) {
    return wrong('"ungrouped" contains the hosts that are in no other group');
  }
  if (withDescendants(child).includes(parent)) return wrong('a group would contain itself');
  link(parent, child);
  return undefined;
}

export function link(parent: DraftGroup, child: DraftGroup): void {
  parent.children.add(child);
  child.parents.add(parent);
}

/** The group and everything below it, level by level, each group once. */
export function withDescendants(group: DraftGroup): DraftGroup[] {
  return reachable([group], (each) => each.children);
}

/** The groups and everything above them, each group once. */
export function withAncestors(groups: readonly DraftGroup[]): DraftGroup[] {
  return reachable(groups, (each) => each.parents);
}

function reachable(
  from: readonly DraftGroup[],
  next: (group: DraftGroup) => Iterable<DraftGroup>,
): DraftGroup[] {
  const found = new Set(from);
  // A for loop over a Set also visits the items that are added during the loop.
  for (const group of found) for (const other of next(group)) found.add(other);
  return [...found];
}
