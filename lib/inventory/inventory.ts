import type { Place, PlayError } from '../util/errors.ts';
import type { Secret } from '../util/secrets/secret.ts';

/** A value from YAML or JSON. Encrypted values and others that are marked as secret are a {@link Secret}. */
export type Value =
  string | number | boolean | null | Secret | readonly Value[] | { readonly [key: string]: Value };

/** Variables by name. A template is evaluated when its variable is read. */
export type Vars = Readonly<Record<string, Value>>;

/** What a map does to an earlier map of the same variable, as Ansible's `hash_behaviour`. */
export type HashBehaviour = 'replace' | 'merge';

/** One place that sets a variable. */
export interface VarDefinition {
  /** As written: a template is not evaluated. */
  readonly value: Value;
  readonly place: Place;
  /** Who sets it: `group web`, `host web1`, a file such as `group_vars/web.yml`, or `-e`. */
  readonly from: string;
}

/** One host of an inventory, with its variables settled. */
export interface InventoryHost {
  /** The name in the inventory; it may differ from the host's own hostname. */
  readonly name: string;
  /**
   * Group variables merged as in Ansible (depth, `ansible_group_priority`, name; later replaces), then the host's own.
   * `docs/guide/inventory.md` has the order, with `group_vars` and `host_vars`.
   */
  readonly vars: Vars;
  /** Names of all groups the host is in, `all` included, in merge order. */
  readonly groups: readonly string[];
  /** Where a variable was written, for errors. */
  place(variable: string): Place;
  /** Every definition of a variable, lowest precedence first: the last one wins. */
  definitions(variable: string): readonly VarDefinition[];
  /** The text of a value from INI, which has no types: a schema may read it in another way. */
  textOf?(variable: string): string | undefined;
  /** The variables that contain an unquoted `yes`, `no`, `on` or `off`, with that text in place of the boolean. */
  words?(): Vars;
  /** Whether the value comes from `ansible.cfg`, so that an option or a play overrides it. */
  isDefault?(variable: string): boolean;
  /** How the maps of `-e` combine with those of the host. Default `replace`. */
  readonly hashBehaviour?: HashBehaviour | undefined;
  /** @internal Why a file with its variables could not be decrypted. Reading a variable throws this error. */
  readonly vaultError?: PlayError;
  /** @internal Identifies a login that differs from the inventory's login. */
  readonly loginId?: string;
  /** @internal Set until the files of `host_vars` are parsed. */
  readonly unparsed?: Unparsed | undefined;
}

/** @internal What is known of a host before its files are parsed. */
export interface Unparsed {
  /** The host without these files. */
  readonly known: InventoryHost;
  /** False if the files cannot set this variable. */
  readonly mentions: (variable: string) => boolean;
  afterParsing?: () => void;
}

/** One group without what it inherits. */
export interface GroupNode {
  /** The hosts that the group itself lists. */
  readonly hosts: readonly string[];
  readonly children: readonly string[];
  /** As written: templates are not evaluated. */
  readonly vars: Vars;
}

/** @internal A part of the input that is probably not read as its author means it. */
export interface Doubt {
  readonly text: string;
  readonly code: 'ignored-vars-file' | 'variable-value';
  /** Set if it matters only for a playbook that uses this variable. */
  readonly variable?: string;
}

/** Hosts and groups as `loadInventory` and `parseInventory` give them; never changed afterwards. */
export interface Inventory {
  /** The files and folders it was read from. */
  readonly sources: readonly string[];
  /** Hosts by name, in the order of first appearance. */
  readonly hosts: ReadonlyMap<string, InventoryHost>;
  /** The tree of groups, by name, for `ts-play inventory`. */
  readonly tree?: ReadonlyMap<string, GroupNode>;
  /** Host names by group, also of `all` and `ungrouped`; own hosts in order of appearance, then those of children. */
  readonly groups: ReadonlyMap<string, readonly string[]>;
  /** The folder of the playbook, for templates. */
  readonly playbookFolder?: string;
  /** Where each group was first named, for messages. */
  readonly groupPlaces?: ReadonlyMap<string, Place>;
  /** Groups with the line `hosts: {}`: a play on them needs no warning that it has no hosts. */
  readonly emptyGroups?: ReadonlySet<string>;
  /** What is suspicious but allowed, one sentence each. */
  readonly warnings?: readonly string[];
  /** @internal What a run must not ignore. Those that loading has found are also among `warnings`. */
  readonly doubts?: readonly Doubt[];
  /** @internal For each play of the playbook, the hosts that another process has selected for this run. */
  readonly fixedPlayHosts?: readonly (readonly string[])[];
}

/** A key of a map, with its value and place. */
export interface Entry {
  readonly key: string;
  /** False for a key that YAML reads as a number, boolean or null. */
  readonly isString: boolean;
  readonly value: Value;
  /** The value with the text of each unquoted `yes`, `no`, `on` and `off`, if it has any. */
  readonly words?: Value | undefined;
  readonly place: Place;
  /** Where the first template in the value is; templates marked `!unsafe` don't count. */
  readonly template?: Place | undefined;
}

/** The key as templates see it: `80` without quotes is a number. */
export function typedKey({ key, isString }: Entry): string | number {
  return !isString && String(Number(key)) === key ? Number(key) : key;
}
