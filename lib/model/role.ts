import { brand, isBranded } from '../util/brand.ts';
import type { BranchPart } from './flow/branch.ts';
import { GATE_KEYS, type Gate } from './flow/gate.ts';
import type { CheckedVars, HostView, RoleHost, RoleSettings } from './host-view.ts';
import { keysOf } from './keys.ts';
import type { Finding, Spot } from './results/finding.ts';
import { checkKeys } from './slips/unknown-keys.ts';
import type { Step, StepBody, StepContext } from './step.ts';
import type { GivenVars, VarsOf, VarsSchema } from './vars/schema.ts';

/** What a role's `validate` can see. No host has been contacted yet. */
export interface ValidateContext extends Pick<StepContext<unknown>, 'playHosts' | 'group'> {
  /** Only the design is checked, for example in CI: files that a run needs may be missing on this machine. */
  readonly designOnly?: boolean;
  /** Shows a warning before the run begins: one sentence without a full stop. Missing if a spec calls `validate` itself. */
  readonly warn?: (text: string) => void;
}

/** One use of a role in a playbook, for its linter. */
export interface LintUse<V> {
  readonly play: string;
  /** All hosts of the play, without regard to a limit. */
  readonly hosts: readonly RoleHost<V>[];
  /** The place of a finding: where the host's variable is set, in the playbook or in the inventory. */
  at(host: string, variable: string): Spot;
}

/** What a linter can see besides its own role: the inventory and the playbook's other roles. It can't query hosts. */
export interface LintContext {
  /** All hosts of a group. Empty for an unknown group. */
  group(name: string): readonly HostView[];
  /** The place of a finding: where the host's variable is set, in the playbook or in the inventory. */
  at(host: string, variable: string): Spot;
  /** All uses of another role in the playbook. */
  uses(role: string): readonly LintUse<CheckedVars>[];
}

/** What {@link defineRole} takes: the name, the variables, the checks and the steps of a role. */
export interface RoleDefinition<S extends VarsSchema, T = Step<VarsOf<S>>> extends RoleSettings<S> {
  readonly description: string;
  /**
   * Whether the role does anything on a host. Otherwise the host needs no variables of the role, and gets no tasks.
   * Default: always.
   */
  appliesTo?(host: HostView): boolean;
  /** Checks variables that depend on each other, before any host is contacted. Throws an Error for a mistake. */
  validate?(hosts: readonly RoleHost<VarsOf<S>>[], context: ValidateContext): void;
  /** Checks the design, with all uses of the role in a playbook. The variables have already passed `validate`. */
  lint?(uses: readonly LintUse<VarsOf<S>>[], context: LintContext): readonly Finding[];
  /** Conditions that must hold in every play with this role. With `preflight`, before the run changes anything. */
  readonly gates?: readonly Gate[];
  readonly steps: readonly T[];
}

/** A role or an operation, as one play uses it. */
export interface RoleUse {
  /** The word for it in errors. Default `role`. */
  readonly kind?: 'role' | 'operation' | 'play';
  readonly name: string;
  readonly prefix: string;
  readonly otherPrefixes?: readonly string[];
  readonly schema: VarsSchema;
  readonly given: Readonly<Record<string, unknown>>;
  /** Defaults that depend on the host. They replace those of the schema. */
  defaults?(host: HostView): CheckedVars;
  /** The schema of an operation's parameters. Their values are already set. */
  readonly params?: VarsSchema;
  readonly tags: readonly string[];
  /** Warnings about unknown keys. */
  readonly warnings?: readonly string[];
  /** The branches that contain the role, outermost first. Set by `parallel`. */
  readonly branches?: readonly BranchPart[];
  /** Whether the role does anything on a host. Default: always. */
  appliesTo?(host: HostView): boolean;
  /** Checks variables that depend on each other, before any host is contacted. @throws Error for a mistake */
  validate(hosts: readonly RoleHost<CheckedVars>[], context: ValidateContext): void;
  /** The findings of `ts-play lint` for all uses of the role in a playbook. */
  lint?(uses: readonly LintUse<CheckedVars>[], context: LintContext): readonly Finding[];
  readonly gates?: readonly Gate[];
  readonly steps: readonly Step<CheckedVars>[];
}

/** A role that a play can use: `roles: [motd({ motd_text: 'hello' })]`. */
export interface Role<S extends VarsSchema> {
  (vars?: GivenVars<S>, options?: { readonly tags?: readonly string[] }): RoleUse;
  readonly definition: RoleDefinition<S>;
}

/** Whether a role or an operation returned this value, in this copy of the library or in a compatible one. */
export function isRoleUse(value: unknown): value is RoleUse {
  return isBranded(value, 'role');
}

/** Marks a value as a role use, so that plays accept it. */
export function asRoleUse(made: RoleUse): RoleUse {
  return brand(made, 'role');
}

const KEYS = keysOf<RoleDefinition<VarsSchema>>({
  name: true,
  description: true,
  prefix: true,
  otherPrefixes: true,
  vars: true,
  appliesTo: true,
  defaults: true,
  validate: true,
  lint: true,
  gates: GATE_KEYS,
  steps: true,
});

/** Checks the second argument of a role or an operation. @returns warnings @throws PlayError `input` for a misspelt key */
export function checkUseOptions(options: unknown, name: string): readonly string[] {
  return checkKeys(options, {
    keys: keysOf<Pick<RoleUse, 'tags'>>({ tags: true }),
    subject: `the options of ${name}`,
  });
}

/** Defines a role from the schema of its variables and its steps. */
export function defineRole<const S extends VarsSchema>(
  definition: RoleDefinition<S, StepBody<VarsOf<S>>>,
): Role<S> {
  const { name, prefix, otherPrefixes = [], vars: schema, validate, gates = [], steps } = definition;
  const warnings = checkKeys(definition, { keys: KEYS, subject: `role ${name}` });
  const use = (given: GivenVars<S> = {}, options: { readonly tags?: readonly string[] } = {}): RoleUse => {
    return asRoleUse({
      name,
      prefix,
      otherPrefixes,
      schema,
      given: withCurrentNames(given as CheckedVars, schema),
      tags: options.tags ?? [],
      warnings: [...warnings, ...checkUseOptions(options, name)],
      ...(definition.defaults ? { defaults: definition.defaults } : {}),
      ...(definition.appliesTo ? { appliesTo: definition.appliesTo } : {}),
      // The engine checks every host's variables against the schema first, so they have this type.
      validate: (hosts, context) => validate?.(hosts as readonly RoleHost<VarsOf<S>>[], context),
      lint: (uses, context) => definition.lint?.(uses as readonly LintUse<VarsOf<S>>[], context) ?? [],
      gates,
      steps: steps as unknown as readonly Step<CheckedVars>[],
    });
  };
  return Object.assign(use, { definition: definition as RoleDefinition<S> });
}

/** Adds the current name of each variable that is given by a former one. */
function withCurrentNames(given: CheckedVars, { properties }: VarsSchema): CheckedVars {
  if (Object.keys(given).every((name) => name in properties)) return given;
  const renamed = Object.entries(properties).flatMap(([name, { formerly = [] }]) => {
    const written = [name, ...formerly].find((each) => given[each] !== undefined);
    return written === undefined ? [] : [[name, given[written]]];
  });
  return { ...given, ...Object.fromEntries(renamed) };
}
