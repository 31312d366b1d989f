import { type Command, InvalidArgumentError, Option } from 'commander';
import type { Value } from '../../inventory/inventory.ts';
import type { ParametricPlaybook } from '../../model/play.ts';
import { fromText } from '../../validation/schema/from-text.ts';
import type { Schema, VarsSchema } from '../../validation/schema/schema.ts';
import { several } from './run-flags.ts';

type Param = VarsSchema['properties'][string];

/** A parameter as an option: its value is stored separately from those of the program's own options. */
class ParamOption extends Option {
  readonly #param: string;

  constructor(flags: string, param: string) {
    super(flags);
    this.#param = param;
  }

  override attributeName(): string {
    return keyOf(this.#param);
  }
}

/** A playbook's parameters, as its help lists them. */
export interface AddedParams {
  readonly options: readonly Option[];
  /** One line for each parameter that is available only with `-e`. */
  readonly variableLines: readonly string[];
}

/**
 * Adds the parameters of a playbook to a program as options. If an option of that name exists, the parameter is
 * available only with `-e`.
 */
export function addParams(program: Command, { params }: ParametricPlaybook): AddedParams {
  const options: Option[] = [];
  const variableLines: string[] = [];
  for (const [param, schema] of Object.entries(params.properties)) {
    const required = params.required?.includes(param) ?? false;
    const [shown, ...others] = [...new Set([param.replaceAll('_', '-'), param])].filter((flag) =>
      isFree(program, flag),
    );
    if (shown === undefined) {
      variableLines.push(`  -e ${param}=${placeholder(schema)}  ${described(schema, required)}`);
      continue;
    }
    const option = addParam(program, param, shown, schema);
    option.description = described(schema, required);
    options.push(option);
    for (const other of others) addParam(program, param, other, schema).hideHelp();
  }
  return { options, variableLines };
}

/** The parameters that were given as options. */
export function paramsIn(program: Command, { params }: ParametricPlaybook): Record<string, Value> {
  const vars: Record<string, Value> = {};
  for (const [param, schema] of Object.entries(params.properties)) {
    const given: unknown = program.getOptionValue(keyOf(param));
    if (given === undefined) continue;
    vars[param] = typeof given === 'boolean' ? given : readWords([given].flat().map(String), schema);
  }
  return vars;
}

/** A key under which no other option of the program stores its value. */
function keyOf(param: string): string {
  return `parameter ${param}`;
}

/** `no-x` would mean the opposite of `x`. */
function isFree(program: Command, flag: string): boolean {
  if (!/^[A-Za-z][\w-]*$/.test(flag) || /^no[-_]/.test(flag) || flag === 'help') return false;
  return !program.options.some(({ long }) => long === `--${flag}` || long === `--no-${flag}`);
}

function addParam(program: Command, param: string, flag: string, schema: Param): Option {
  if (schema.type === 'boolean') {
    const option = new ParamOption(`--${flag} [true|false]`, param).argParser(truth);
    program.addOption(option).addOption(new ParamOption(`--no-${flag}`, param).hideHelp());
    return option;
  }
  const option = new ParamOption(`--${flag} ${placeholder(schema)}`, param);
  const choices = schema.type === 'string' ? schema.enum : undefined;
  program.addOption(choices === undefined ? option.argParser(several) : option.choices(choices));
  return option;
}

function truth(value: string): boolean {
  if (value === 'true' || value === 'false') return value === 'true';
  throw new InvalidArgumentError('It must be true or false; without a value it is true.');
}

function placeholder({ type }: Schema): string {
  if (type === 'object') return '<json>';
  return type === 'integer' || type === 'number' ? '<n>' : '<value>';
}

function described(schema: Param, required: boolean): string {
  const { description = '' } = schema;
  const isSecret = schema.type === 'string' && schema.format === 'secret';
  const notes = [
    ...(required ? ['required'] : []),
    ...(schema.type === 'array' ? ['repeatable'] : []),
    ...(!('default' in schema) ||
    schema.default === undefined ||
    isSecret ||
    JSON.stringify(schema.default) === '[]'
      ? []
      : [`default: ${JSON.stringify(schema.default)}`]),
  ];
  return notes.length === 0 ? description : `${description} (${notes.join(', ')})`;
}

/** Reads the values of an option: the last one counts, or each is an item of a list. */
function readWords(words: readonly string[], schema: Schema): Value {
  const last = words.at(-1) ?? '';
  if (schema.type !== 'array' || (words.length === 1 && last.startsWith('['))) return fromText(last, schema);
  return words.map((word) => fromText(word, schema.items ?? { type: 'string' }));
}
