import { brand, isBranded } from '../util/brand.ts';
import { callerPlace } from '../util/caller.ts';
import { inputError } from '../util/errors.ts';
import { isMap } from '../util/is-map.ts';
import { OPTION_SHAPES } from '../util/shapes/option-shapes.ts';
import { pickFields } from '../util/shapes/shape.ts';
import type { WithUndefined } from '../util/with-undefined.ts';
import { checkShape } from '../validation/arguments/check.ts';
import { keysOfShapes } from '../validation/arguments/keys.ts';
import { checkKeys } from '../validation/mistakes/unknown-keys.ts';
import { type AllowOption, checkAllow } from '../validation/rules/strict.ts';
import { roleSchema } from '../validation/schema/role-schema.ts';
import type { CheckedVars, GivenVars, VarsOf, VarsSchema } from '../validation/schema/schema.ts';
import { isStandardSchema, refuseIssues, type StandardSchema } from '../validation/schema/standard-schema.ts';
import { shippedMark } from './built-at.ts';
import type { External } from './external.ts';
import type { HostFacts } from './fact-types.ts';
import type { BranchPart } from './flow/branch.ts';
import type { Gate } from './flow/gate.ts';
import type { OptionalTasks, TaskFunction, TaskList } from './flow/task-list.ts';
import type { DefaultsContext, HostView, RoleHost, RoleSettings } from './host-view.ts';
import { inRoleFolder } from './local-path.ts';
import type { Finding, Spot } from './results/finding.ts';
import { locate, type RoleSource, rolesWithFiles, type VarsFiles } from './role-source.ts';
import type { HostVars, NoSchema, RoleSchema } from './role-types.ts';
import type { Step, StepContext, WrittenStep } from './step.ts';

/** What a role's `validate` can see. No host has been contacted yet. */
export interface ValidateContext extends Pick<StepContext<unknown>, 'playHosts' | 'group'> {
  /** Only the design is checked, for example in CI: files that a run needs may be missing on this machine. */
  readonly designOnly?: boolean;
  /** Shows a warning before the run begins: one sentence without a full stop. Missing if a spec calls `validate` itself. */
  readonly warn?: (text: string) => void;
  /** @internal Where a host's variable is set. */
  readonly placeOf?: (host: string, variable: string) => Spot['where'];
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

/** Options of roles, operations and `playSteps`. */
export interface RoleOptions extends AllowOption {
  /**
   * Declares that the role accounts for all effects of its changes. Check mode then assumes that its scripts affect no other task,
   * and that its packages affect no self-contained role. `ts-play undo --force` cannot skip the gates or the lock of a playbook
   * with such a role. Its steps must read only their context and their hosts, so that a run can reuse their tasks. The role
   * must reload systemd itself after it changes a unit file. Default: false.
   */
  readonly selfContained?: boolean;
  /** Variables that no longer exist, each with what to do instead. Setting one is an error in a playbook with this role. */
  readonly removedVars?: Readonly<Record<string, string>>;
}

/** @throws PlayError `input` if the option is not a boolean */
export function isSelfContained(options: WithUndefined<RoleOptions>, subject: string): boolean {
  const { selfContained = false } = options;
  if (typeof selfContained === 'boolean') return selfContained;
  throw inputError(`selfContained of ${subject} must be true or false`);
}

/** A role in its full form: the name, the variables, the checks and the steps. */
export interface RoleDefinition<S extends VarsSchema, T = Step<VarsOf<S>>>
  extends RoleSettings<S>,
    RoleRules<VarsOf<S>> {
  readonly description: string;
  readonly steps: readonly T[];
}

/** What the function of a role's tasks gets: a host with its variables and its facts. */
export interface RoleTaskHost<V> extends RoleHost<V> {
  /** They are read from the host when a play first uses them, in one round trip. The function is then called again. */
  readonly facts: HostFacts;
}

/** When a role runs, and how its variables of the type `V` are checked. */
interface RoleRules<V> extends RoleOptions {
  /** Whether the role does anything on a host. Otherwise the host needs no variables of the role. Default: always. */
  appliesTo?(host: HostView): boolean;
  /** Checks variables that depend on each other, before any host is contacted. Throws an Error for a mistake. */
  validate?(hosts: readonly RoleHost<V>[], context: ValidateContext): void;
  /** Checks the design, with all uses of the role in a playbook. The variables have already passed `validate`. */
  lint?(uses: readonly LintUse<V>[], context: LintContext): readonly Finding[];
  /** Conditions that must hold in every play with this role. With `preflight`, before the run changes anything. */
  readonly gates?: readonly Gate[];
  /** With `--role`, this role also runs on each host that has run one of these roles before it. `all` means any role. */
  readonly runsWith?: 'all' | readonly string[];
}

/** The parts of a role that use its variables, which have the type `V`. */
interface RoleBehaviour<V> extends RoleRules<V> {
  /** For work that needs several hosts, or an order between them. All hosts finish a step before the next one begins. */
  readonly steps?: readonly WrittenStep<V>[];
  /** The tasks of each host. They run after the steps. */
  readonly tasks?: TaskList | TaskFunction<RoleTaskHost<V>, OptionalTasks>;
}

/** What {@link defineRole} takes. Only the name is required. The type parameters are inferred. */
export interface RoleInput<S extends VarsSchema, Z, D, F, N extends string>
  extends RoleBehaviour<VarsOf<RoleSchema<S, Z, D, F, N>>> {
  /** As in `--role NAME`. */
  readonly name: N;
  readonly description?: string;
  /** All names of its variables begin with this. An unknown variable with this prefix is an error. */
  readonly prefix?: string;
  /** Longer prefixes that begin with this one and belong to other roles. */
  readonly otherPrefixes?: readonly string[];
  /** The schema of its variables: JSON Schema, or one of Zod or TypeBox. Without one, the defaults give the types. */
  readonly vars?: S | StandardSchema<Z> | { readonly type: 'object'; readonly static: Z };
  /** Values that all others override: an object, YAML files such as `'defaults/main.yml'`, or a function of the host. */
  readonly defaults?: D | ((host: HostView, context?: DefaultsContext) => CheckedVars);
  /** YAML files whose variables override the inventory, such as `'vars/{{ ansible_os_family }}.yml'`. */
  readonly varsFiles?: F;
  /** @internal */
  readonly source?: RoleSource | undefined;
}

/** A role or an operation, as one play uses it. */
export interface RoleUse extends RoleRules<CheckedVars>, Omit<RoleSettings<VarsSchema>, 'vars' | 'defaults'> {
  /** The word for it in errors. Default `role`. */
  readonly kind?: 'role' | 'operation' | 'play';
  readonly schema: VarsSchema;
  readonly given: Readonly<Record<string, unknown>>;
  /** Defaults that depend on the host. They replace the schema's defaults. */
  defaults?(host: HostView, context?: DefaultsContext): CheckedVars;
  /** The schema of an operation's parameters. Their values are already set. */
  readonly params?: VarsSchema;
  readonly tags: readonly string[];
  /** Where it runs: a function of each host, or a Jinja expression as in Ansible's `when`. Default: everywhere. */
  readonly when?: boolean | string | ((host: Omit<RoleTaskHost<HostVars>, 'inventoryVars'>) => boolean);
  /** @internal The program that runs it in place of the engine. */
  readonly foreign?: External;
  /** Warnings about unknown keys. */
  readonly warnings?: readonly string[];
  /** The branches that contain the role, outermost first. Set by `parallel`. */
  readonly branches?: readonly BranchPart[];
  /** Checks variables that depend on each other, before any host is contacted. @throws Error for a mistake */
  validate(hosts: readonly RoleHost<CheckedVars>[], context: ValidateContext): void;
  readonly steps: readonly Step<CheckedVars>[];
}

type UseOptions = WithUndefined<Partial<Pick<RoleUse, 'tags' | 'when'>>>;

/** A role that a play can use: `roles: [motd({ motd_text: 'hello' })]`. */
export interface Role<S extends VarsSchema> {
  (vars?: GivenVars<S, true> | GivenVars<S>, options?: UseOptions): RoleUse;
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

type AnyRole = RoleInput<VarsSchema, never, VarsFiles | CheckedVars, VarsFiles, string>;

const KEYS = keysOfShapes(OPTION_SHAPES.RoleInput);

/** Checks the second argument of a role or an operation. @throws PlayError `input` for a wrong value or a misspelt key */
export function checkUseOptions(
  options: unknown,
  name: string,
): Readonly<Record<'tags' | 'warnings', readonly string[]>> {
  // In JavaScript, `items.map(role)` passes an index.
  const given: Partial<Pick<RoleUse, 'tags'>> = typeof options === 'number' ? {} : options || {};
  const shape = { fields: pickFields(OPTION_SHAPES.TaskOptions, 'tags') };
  const { value, warnings } = checkShape(given, shape, { subject: `the options of ${name}` });
  return { tags: value.tags ?? [], warnings };
}

/**
 * Defines a role. Its variables are typed and checked by its defaults, or by a schema.
 * @example
 * defineRole({
 *   name: 'web',
 *   defaults: { web_port: 80 },
 *   tasks: ({ vars }) => [file({ path: '/etc/web.conf', content: `port ${vars.web_port}\n` })],
 * })
 */
export function defineRole<
  const S extends VarsSchema = NoSchema,
  Z = never,
  D extends string | object | undefined = never,
  F extends VarsFiles = never,
  N extends string = string,
>(role: WithUndefined<RoleInput<S, Z, D, F, N>>): Role<RoleSchema<S, Z, D, F, N>> {
  // The engine checks every host's variables against the schema first, so they have their type.
  const written = role as unknown as AnyRole;
  const warnings = checkKeys(written, { keys: KEYS, subject: `role ${written.name}` });
  const definition = fullForm(written, callerPlace(defineRole));
  const { name, prefix, otherPrefixes = [], vars: schema, source, validate, gates = [], steps } = definition;
  const selfContained = isSelfContained(written, `role ${name}`);
  const mark = selfContained && shippedMark(defineRole);
  const allow = checkAllow(written, `role ${name}`);
  const use = (given: CheckedVars = {}, options: UseOptions = {}): RoleUse => {
    const when = options?.when;
    const checked = checkUseOptions(when === undefined ? options : { ...options, when: undefined }, name);
    return asRoleUse({
      name,
      selfContained,
      ...mark,
      allow,
      ...(written.removedVars && { removedVars: written.removedVars }),
      ...(written.runsWith && { runsWith: written.runsWith }),
      prefix,
      otherPrefixes,
      schema,
      source,
      given: withCurrentNames(given, schema),
      tags: checked.tags,
      ...(when !== undefined && { when }),
      warnings: [...warnings, ...checked.warnings],
      ...(definition.defaults ? { defaults: definition.defaults } : {}),
      ...(definition.appliesTo ? { appliesTo: definition.appliesTo } : {}),
      validate(hosts, context) {
        if (isStandardSchema(written.vars)) refuseIssues(written.vars, schema, name, hosts);
        validate?.(hosts, context);
      },
      lint: (uses, context) => definition.lint?.(uses, context) ?? [],
      gates,
      steps,
    });
  };
  return Object.assign(use, { definition }) as unknown as Role<RoleSchema<S, Z, D, F, N>>;
}

/** A definition whose variables have no type. */
type Untyped = RoleSettings<VarsSchema> & RoleRules<CheckedVars> & Pick<RoleUse, 'steps'>;

/** The role with a schema, a prefix and steps. @throws PlayError `input` for a part of the wrong kind */
function fullForm({ defaults, varsFiles, tasks, ...rest }: AnyRole, place: RoleSource['place']): Untyped {
  const { name, description = '', prefix = '', steps = [] } = rest;
  const refuse = (what: string, next: string) => inputError(what, { where: place, next });
  if (typeof name !== 'string' || name === '') throw refuse('a role needs a name', "write name: 'web'");
  const { runsWith = [] } = rest;
  if (runsWith !== 'all' && !(Array.isArray(runsWith) && runsWith.every((each) => typeof each === 'string')))
    throw refuse(
      `runsWith of role ${name} is neither 'all' nor a list of role names`,
      "write runsWith: ['web']",
    );
  const isByHost = typeof defaults === 'function';
  const values = isMap(defaults) ? defaults : undefined;
  const files = isByHost || values ? undefined : (defaults as VarsFiles | undefined);
  for (const [key, paths] of Object.entries({ defaults: files, varsFiles }))
    if (
      paths !== undefined &&
      ![paths].flat(2).every((each) => each === false || (typeof each === 'string' && each))
    )
      throw refuse(
        `${key} of role ${name} is not a path or a list of paths`,
        `write ${key}: 'directory/main.yml'`,
      );
  const own = { ...locate(place.file, files, varsFiles), isOpen: !(rest.vars ?? values) };
  const source = (!own.files && rest.source) || { name, place, hasPrefix: rest.prefix !== undefined, ...own };
  if (source.files) rolesWithFiles().set(`${place.file} ${name}`, { ...source, name, place });
  return {
    ...rest,
    ...(isByHost && { defaults }),
    description,
    prefix,
    source,
    vars: roleSchema(name, rest.vars, values, place),
    steps: tasks === undefined ? steps : [...steps, tasksStep(tasks, source.folder)],
  } as unknown as Untyped;
}

/** The step for a role's `tasks`. The engine gives its hosts their facts. */
function tasksStep(tasks: NonNullable<AnyRole['tasks']>, folder: string): unknown {
  const layout = (host: never) =>
    typeof tasks === 'function' ? inRoleFolder(folder, () => tasks(host)) : tasks;
  return Object.assign(() => layout, { takesFacts: true });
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
