import { OPTION_SHAPES } from '../util/shapes/option-shapes.ts';
import { UnsetValue } from '../util/unset-value.ts';
import { type Checked, checkShape } from '../validation/arguments/check.ts';
import { checkSchema } from '../validation/arguments/custom-schema.ts';
import { keysOfShapes } from '../validation/arguments/keys.ts';
import { checkKeys, isPlainObject } from '../validation/mistakes/unknown-keys.ts';
import { checkEnvironment } from './environment.ts';
import { asHandler } from './flow/task-handler.ts';
import type { GivenTaskOptions, TaskOptions, TaskType, WrittenTaskOptions } from './task.ts';

type Declared = Pick<TaskType<unknown, unknown>, 'name' | 'keys' | 'argumentShape' | 'argumentSchema'>;

export const OPTIONS = keysOfShapes(OPTION_SHAPES.TaskOptions);

/** Checks the first argument of a task against what its type declares. Throws like {@link checkShape}. */
export function checkTaskArguments<Want>(given: Want, type: Declared): Checked<Want> {
  const context = { subject: `task ${type.name}`, advice };
  if (type.argumentShape) return checkShape(given, type.argumentShape, context);
  if (type.argumentSchema) return checkSchema(given, type.argumentSchema, context);
  const { keys } = type;
  if (!(keys instanceof Map) || !isPlainObject(given)) return { value: given, warnings: [], revealed: [] };
  for (const [key, value] of Object.entries(given))
    if (keys.has(key) && Array.isArray(value) && value.includes(undefined))
      throw new UnsetValue(`an item of ${key}`);
  return { value: given, warnings: checkKeys(given, { ...context, keys }), revealed: [] };
}

/** Checks the second argument of a task. Throws like {@link checkShape}. */
export function checkTaskOptions(given: GivenTaskOptions, type: string): Checked<TaskOptions> {
  // In JavaScript, `items.map(file)` passes an index, and `condition && { … }` may pass false.
  const options = typeof given === 'number' || !given ? {} : withPlainHandlers(given as WrittenTaskOptions);
  const context = { subject: `the options of task ${type}` };
  const checked = checkShape(options, OPTION_SHAPES.TaskOptions, context);
  const { env, as, become } = checked.value;
  const ignored =
    become === false && as !== undefined
      ? [`become: false in ${context.subject} has no effect, because as is set: remove one of them`]
      : [];
  const value =
    env === undefined
      ? checked.value
      : { ...checked.value, env: env ? checkEnvironment(env, context) : undefined };
  return { ...checked, value, warnings: [...checked.warnings, ...ignored] };
}

function withPlainHandlers(options: WrittenTaskOptions): TaskOptions {
  if (options.notify === undefined || [options.notify].flat().every((each) => each && !Object(each).tasks))
    return options as TaskOptions;
  const { notify, ...rest } = options;
  const handlers = [notify].flat().flatMap((handler) => (handler ? asHandler(handler) : []));
  return handlers.length === 0 ? rest : { ...rest, notify: handlers };
}

function advice(key: string): string | undefined {
  return OPTIONS.has(key) ? 'move it to the second argument, the options' : undefined;
}
