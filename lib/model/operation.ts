import { callerPlace } from '../util/caller.ts';
import { inputError } from '../util/errors.ts';
import { Mistakes } from '../util/mistakes.ts';
import { OPTION_SHAPES } from '../util/shapes/option-shapes.ts';
import { didYouMean } from '../util/text/nearest.ts';
import type { WithUndefined } from '../util/with-undefined.ts';
import { keysOfShapes } from '../validation/arguments/keys.ts';
import { checkKeys } from '../validation/mistakes/unknown-keys.ts';
import { checkAllow } from '../validation/rules/strict.ts';
import type { GivenParams, VarsOf, VarsSchema } from '../validation/schema/schema.ts';
import { checkValues } from '../validation/schema/values.ts';
import { shippedMark } from './built-at.ts';
import type { Gate } from './flow/gate.ts';
import type { HostView } from './host-view.ts';
import {
  asRoleUse,
  checkUseOptions,
  isSelfContained,
  type RoleOptions,
  type RoleUse,
  type ValidateContext,
} from './role.ts';
import type { Step, WrittenStep } from './step.ts';

/** An operation has no variables; it has parameters instead. */
export type NoVars = Readonly<Record<never, never>>;

const NO_VARS = { type: 'object', additionalProperties: false, properties: {} } as const satisfies VarsSchema;

/** The definition of an operation. */
export interface OperationDefinition<S extends VarsSchema, T = Step<NoVars>> extends RoleOptions {
  /** For example `rabbit-grow`; `--role NAME` selects it. */
  readonly name: string;
  readonly description: string;
  /** The parameters. A playbook can reuse them: `defineParametricPlaybook({ params: grow.params, … })`. */
  readonly params: S;
  /** Checks the parameters against the play's hosts, before any host is contacted. Throws an Error for a mistake. */
  validate?(params: VarsOf<S>, hosts: readonly HostView[], context: ValidateContext): void;
  /** Conditions that must hold in every play with this operation. With `preflight`, before the run changes anything. */
  gates?(params: VarsOf<S>): readonly Gate[];
  /** Returns the steps. The parameters are checked and include the defaults. */
  steps(params: VarsOf<S>): readonly T[];
}

const KEYS = keysOfShapes(OPTION_SHAPES.OperationDefinition);

type Options = { readonly tags?: readonly string[] | undefined };

/** The parameters are optional if none of them is required. */
type Given<S extends VarsSchema> =
  NoVars extends GivenParams<S>
    ? readonly [params?: GivenParams<S, true> | GivenParams<S>, options?: Options]
    : readonly [params: GivenParams<S, true> | GivenParams<S>, options?: Options];

/** An operation that a play can use: `roles: [grow({ node: 'mq4' })]`. */
export interface Operation<S extends VarsSchema> {
  /** @throws PlayError `input` with the place of the call if the parameters don't match the schema */
  (...given: Given<S>): RoleUse;
  readonly params: S;
  readonly definition: OperationDefinition<S>;
}

/**
 * Defines an operation, which is used like a role but takes parameters. Its parameters come only from the playbook,
 * never from the inventory. A parameter's `formerly` names the variables that it replaced; setting one of them is an
 * error.
 */
export function defineOperation<const S extends VarsSchema>(
  definition: WithUndefined<OperationDefinition<S, WrittenStep<NoVars>>>,
): Operation<S> {
  const { name, params: schema } = definition;
  const warnings = checkKeys(definition, { keys: KEYS, subject: `operation ${name}` });
  const selfContained = isSelfContained(definition, `operation ${name}`);
  const mark = selfContained && shippedMark(defineOperation);
  const allow = checkAllow(definition, `operation ${name}`);
  const use = (...given: Given<S>): RoleUse => {
    const [values = {}, givenOptions] = given as readonly [NoVars?, Options?];
    const options = checkUseOptions(givenOptions, name);
    const names = Object.keys(schema.properties);
    const unknown = Object.keys(values).find((key) => !(key in schema.properties));
    if (unknown !== undefined) {
      throw inputError(`unknown parameter ${unknown} for operation ${name}`, {
        where: callerPlace(use),
        next: didYouMean(unknown, names) ?? `its parameters are: ${names.join(', ') || 'none'}`,
      });
    }
    const { values: checked, problems } = checkValues(schema, values);
    const mistakes = new Mistakes();
    for (const problem of problems) {
      mistakes.add(
        inputError(
          problem.missing
            ? `operation ${name} needs the parameter ${problem.name}`
            : `parameter ${problem.path} of operation ${name} ${problem.rule}`,
          { where: callerPlace(use), why: problem.why, next: problem.next },
        ),
      );
    }
    mistakes.refuse();
    // The schema check guarantees this type.
    const params = checked as VarsOf<S>;
    return partOf(name, definition.steps(params), {
      params: schema,
      selfContained,
      ...mark,
      ...(definition.removedVars && { removedVars: definition.removedVars }),
      allow,
      tags: options.tags,
      warnings: [...warnings, ...options.warnings],
      gates: definition.gates?.(params) ?? [],
      validate: (hosts, context) => definition.validate?.(params, hosts, context),
    });
  };
  return Object.assign(use, { params: schema, definition: definition as OperationDefinition<S> });
}

/** Adds steps to a play without defining a role: `roles: [playSteps('greeting', [step])]`. */
export function playSteps(
  name: string,
  steps: readonly WrittenStep<NoVars>[],
  options: WithUndefined<RoleOptions> = {},
): RoleUse {
  const keys = keysOfShapes(OPTION_SHAPES.RoleOptions);
  const warnings = checkKeys(options, { keys, subject: name });
  const selfContained = isSelfContained(options, name);
  return partOf(name, steps, {
    tags: [],
    validate: () => {},
    warnings,
    selfContained,
    ...(selfContained && shippedMark(playSteps)),
    ...(options.removedVars && { removedVars: options.removedVars }),
    allow: checkAllow(options, name),
  });
}

function partOf(
  name: string,
  bodies: readonly WrittenStep<NoVars>[],
  rest: Pick<RoleUse, 'tags' | 'validate' | 'params' | 'gates' | 'warnings' | keyof RoleOptions>,
): RoleUse {
  const steps = bodies as readonly Step<NoVars>[];
  return asRoleUse({ kind: 'operation', name, prefix: '', schema: NO_VARS, given: {}, steps, ...rest });
}
