import type { Vars } from '../inventory/inventory.ts';
import type { CheckedVars, SettingOf, VarsSchema } from '../validation/schema/schema.ts';
import type { RoleSource } from './role-source.ts';

/** A host of the inventory. */
export interface HostView {
  /** The name in the inventory. It can differ from the host name that the machine itself uses. */
  readonly name: string;
  /** The address that other hosts use: `ansible_host`, or else the name. */
  readonly address: string;
  readonly groups: readonly string[];
  /**
   * All its inventory variables. A template is evaluated when its variable is read, and throws if that is not possible;
   * `readableVars` leaves those out.
   */
  readonly inventoryVars: Vars;
  /**
   * One variable of any role, with the value that the role gets on this host: from `-e`, the playbook (the last play that sets
   * it for this host), the inventory, or the default. Undefined if it is not set.
   * @throws PlayError `input` with the place of a value that doesn't match the schema
   */
  setting<S extends VarsSchema, K extends keyof S['properties'] & string>(
    of: RoleSettings<S>,
    name: K,
  ): SettingOf<S, K>;
  /** The names of the variables that the playbook itself gives to the roles of this host. */
  readonly givenByPlaybook?: () => readonly string[];
  /** @internal The names of the variables that `-e` sets. */
  readonly extraVarNames?: () => readonly string[];
  /** @internal The parts of the playbook that the run selects for this host. */
  readonly selection?: () => HostSelection;
}

/** @internal The effect of `--role`, `--limit`, tags, `--start-at-task` and `--resume` on one host. */
export interface HostSelection {
  /** The values of `--role`. */
  readonly roles: readonly string[];
  /** Whether a play matches the host, but `--limit` excludes it. */
  readonly isOutsideLimit: boolean;
  /**
   * Whether a role's tasks with these tags run, in the host's last play with that role. `absent`: the host has no such play.
   * `uncertain`: that depends on where `--start-at-task` matches.
   */
  statusOf(role: string, tags?: readonly string[]): 'selected' | 'uncertain' | 'excluded' | 'absent';
}

/** A role's variables. Other roles use this to read them. */
export interface RoleSettings<S extends VarsSchema> {
  /** The role's name, as in `--role NAME`. */
  readonly name: string;
  /** All names of its variables begin with this. An unknown variable with this prefix is an error. */
  readonly prefix: string;
  /** Longer prefixes that begin with this one and belong to other roles. */
  readonly otherPrefixes?: readonly string[];
  readonly vars: S;
  /** @internal */
  readonly source?: RoleSource | undefined;
  /** Defaults that depend on the host, for example on a setting of another role. They replace those of the schema. */
  defaults?(host: HostView, context?: DefaultsContext): CheckedVars;
}

/** What the function `defaults` of a role gets as its second argument if it has the property `readsGroups`. */
export interface DefaultsContext {
  /** All hosts of a group. Empty for an unknown group. */
  group(name: string): readonly HostView[];
}

/** A function may have its own use for an optional second parameter, so it must ask for the context. */
export function hostDefaults(
  role: Pick<RoleSettings<VarsSchema>, 'defaults'>,
  host: HostView,
  context: DefaultsContext,
): CheckedVars | undefined {
  return role.defaults && 'readsGroups' in role.defaults
    ? role.defaults(host, context)
    : role.defaults?.(host);
}

/** A host with its variables for the role. */
export interface RoleHost<V> extends HostView {
  readonly vars: V;
}
