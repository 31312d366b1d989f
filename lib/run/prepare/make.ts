import { isDeepStrictEqual } from 'node:util';
import { type ExtraVars, extraVarPlace, noExtraVars } from '../../inventory/vars/extra-vars.ts';
import type { ParametricPlaybook, Playbook } from '../../model/play.ts';
import { asInputError, inputError, type PlayError } from '../../util/errors.ts';
import { Mistakes } from '../../util/mistakes.ts';
import { playbookEvaluation } from '../../util/playbook-evaluation.ts';
import { varsForCode } from '../../validation/schema/decrypted-vars.ts';
import type { CheckedVars, VarsSchema } from '../../validation/schema/schema.ts';
import { checkValues, type ValueProblem } from '../../validation/schema/values.ts';
import { extraVar, hostVar } from '../../variables/vars.ts';
import type { RunOptions } from '../options.ts';
import { describeRun } from './parent-run.ts';

/**
 * The playbook and the options for its run. A playbook with parameters is created from them first.
 * @throws PlayError `input`
 */
export async function makePlaybook(
  playbook: Playbook | ParametricPlaybook,
  options: RunOptions,
): Promise<{ readonly playbook: Playbook; readonly options: RunOptions }> {
  if (!('make' in playbook)) return { playbook, options };
  const former = formerParams(playbook.params, options);
  const params = paramsOf(playbook, options, former);
  try {
    const made = await playbookEvaluation.load(() =>
      playbook.make({
        params,
        inventory: options.inventory,
        write: options.write ?? true,
        describeRun: () => describeRun(options),
      }),
    );
    const { name = playbook.name } = made;
    return {
      playbook: { ...made, name, ...(former.length > 0 && { formerParams: former }) },
      options: { ...options, inventory: made.inventory ?? options.inventory },
    };
  } catch (thrown) {
    throw asInputError(thrown);
  }
}

/**
 * The parameters from the command line.
 * @throws PlayError `input` if one is missing or doesn't match its schema
 */
function paramsOf(
  { name, params }: ParametricPlaybook,
  { extraVars = noExtraVars }: RunOptions,
  former: readonly FormerParam[],
): CheckedVars {
  const given = Object.entries(params.properties).map(([param, schema]) => {
    const value = extraVar(extraVars, param, schema);
    return [param, value === undefined ? former.find((each) => each.param === param)?.value : value] as const;
  });
  const { values, problems } = checkValues(params, Object.fromEntries(given));
  const mistakes = new Mistakes();
  for (const problem of problems) mistakes.add(paramError(name, extraVars, problem));
  mistakes.refuse();
  return varsForCode(values);
}

function paramError(name: string, extraVars: ExtraVars, problem: ValueProblem): PlayError {
  if (problem.missing) {
    return inputError(`playbook ${name} needs the variable ${problem.name}`, {
      why: problem.why,
      next: `set it with -e ${problem.name}=…`,
    });
  }
  return inputError(`variable ${problem.path} of playbook ${name} ${problem.rule}`, {
    where: extraVarPlace(extraVars, problem.name),
    why: problem.why,
    next: problem.next,
  });
}

/** A variable that stands for a parameter. */
interface FormerParam {
  readonly variable: string;
  readonly param: string;
  /** The value in the inventory. The command line overrides it. */
  readonly value?: unknown;
}

/**
 * The variables in `-e` and in the inventory that a playbook takes as parameters. An inventory can't name the target of an operation,
 * switch on a permission, or give several values: such variables are left out, so that the run refuses them.
 */
function formerParams(params: VarsSchema, options: RunOptions): readonly FormerParam[] {
  const { properties, required = [] } = params;
  const { inventory, extraVars: extra = noExtraVars } = options;
  return Object.entries(properties).flatMap(([param, schema]) =>
    (schema.formerly ?? []).flatMap((variable): readonly FormerParam[] => {
      if (Object.hasOwn(extra.vars, variable)) return [{ variable, param }];
      const [value, ...others] = [...inventory.hosts.values()]
        .filter(({ vars }) => Object.hasOwn(vars, variable))
        .map((host) => hostVar(host, extra, variable, schema));
      const isPermission = schema.type === 'boolean' && value === true && schema.default !== true;
      const isOne = value !== undefined && others.every((other) => isDeepStrictEqual(other, value));
      return isOne && !isPermission && !required.includes(param) ? [{ variable, param, value }] : [];
    }),
  );
}
