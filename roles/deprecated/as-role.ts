// The first release had its operations as roles, with variables instead of parameters.

import {
  type CheckedVars,
  defineRole,
  type Gate,
  type Layout,
  type NoVars,
  nameOfStep,
  type OperationDefinition,
  type Role,
  type RoleHost,
  type Step,
  type StepContext,
  step,
  type VarsSchema,
} from '../../lib/index.ts';
import { CLUSTER_ROLE } from '../domain/self-contained-steps.ts';
import { varsOf } from '../domain/vars-of.ts';

/** A schema whose names have a prefix. */
export interface Prefixed<S extends VarsSchema, P extends string> {
  readonly type: 'object';
  readonly additionalProperties: false;
  readonly properties: {
    readonly [K in keyof S['properties'] & string as `${P}${K}`]: S['properties'][K] &
      VarsSchema['properties'][string];
  };
}

/** An operation, without the type of its parameters. */
interface Untyped extends Pick<OperationDefinition<VarsSchema>, 'name' | 'description'> {
  validate?(params: CheckedVars, ...rest: readonly unknown[]): void;
  gates?(params: CheckedVars): readonly Gate[];
  steps(params: CheckedVars): readonly Step<NoVars>[];
}

/** How a role differs from its operation. */
interface Differences {
  /** The parameters of the operation, from the variables without their prefix. */
  readonly params?: (vars: CheckedVars) => CheckedVars;
  /** Parameters that are known only during the run. */
  readonly later?: (context: StepContext<NoVars>) => Promise<CheckedVars>;
}

/** An operation as a role, with one variable for each of its `params`. It is built on first use, so other playbooks don't pay. */
export function asRole<const S extends VarsSchema, const P extends string>(
  prefix: P,
  operation: { readonly params: S; readonly definition: object },
  differences: Differences = {},
): Role<Prefixed<S, P>> {
  let built: Role<VarsSchema> | undefined;
  const role = () => {
    built ??= build(prefix, operation.params, operation.definition as Untyped, differences);
    return built;
  };
  const use = (...given: Parameters<Role<VarsSchema>>) => role()(...given);
  const lazy: unknown = Object.defineProperty(use, 'definition', { get: () => role().definition });
  return lazy as Role<Prefixed<S, P>>;
}

function build(
  prefix: string,
  schema: VarsSchema,
  operation: Untyped,
  { params = (vars) => vars, later }: Differences,
): Role<VarsSchema> {
  const { name, description } = operation;
  const settings = { name, prefix, vars: prefixed(prefix, schema) };
  const paramsOf = (vars: CheckedVars) =>
    params(Object.fromEntries(Object.entries(vars).map(([key, value]) => [key.slice(prefix.length), value])));
  // The number of steps and gates does not depend on the values.
  const defaults = params(
    Object.fromEntries(
      Object.entries(schema.properties).map(([key, each]) => [key, 'default' in each ? each.default : '']),
    ),
  );
  const steps = operation.steps(defaults).map((original, at) =>
    step(nameOfStep(original) ?? name, async (context: StepContext<CheckedVars>) => {
      const more = await later?.(context);
      // Unlike parameters, variables can differ between hosts.
      const layouts = new Map<string, Layout<NoVars> | undefined>();
      for (const { vars } of context.hosts) {
        const key = JSON.stringify(vars);
        if (!layouts.has(key))
          layouts.set(key, await operation.steps({ ...paramsOf(vars), ...more })[at]?.(context));
      }
      return (host: RoleHost<CheckedVars>) => layouts.get(JSON.stringify(host.vars))?.(host) ?? [];
    }),
  );
  const gates = (operation.gates?.(defaults) ?? []).map(
    (gate, at): Gate => ({
      ...gate,
      check(context) {
        const [host] = context.playHosts;
        return (host && operation.gates?.(paramsOf(varsOf(host, settings)))[at]?.check(context)) ?? [];
      },
    }),
  );
  const validate = (hosts: readonly RoleHost<CheckedVars>[], context: unknown) => {
    for (const { vars } of hosts) operation.validate?.(paramsOf(vars), hosts, context);
  };
  // The exact type of the variables of any schema is too deep for the compiler.
  const define: unknown = defineRole;
  return (define as (definition: object) => Role<VarsSchema>)({
    ...settings,
    description,
    ...CLUSTER_ROLE,
    validate,
    gates,
    steps,
  });
}

function prefixed(prefix: string, { properties, required = [], ...rest }: VarsSchema): VarsSchema {
  const renamed = Object.entries(properties).map(([name, { formerly: _, ...each }]) => [prefix + name, each]);
  return {
    ...rest,
    required: required.map((name) => prefix + name),
    properties: Object.fromEntries(renamed),
  };
}
