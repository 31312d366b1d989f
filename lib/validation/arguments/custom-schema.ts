// The arguments of a custom task type get the conversions of the built-in types, and then the remaining rules of their schema.
import { currentStack } from '../../util/caller.ts';
import { isMap } from '../../util/is-map.ts';
import { secretsIn } from '../../util/secrets/secret.ts';
import type { ObjectShape, Shape } from '../../util/shapes/shape.ts';
import { ownPlace } from '../../util/stack.ts';
import type { CheckContext } from '../mistakes/unknown-keys.ts';
import type { Schema, VarsSchema } from '../schema/schema.ts';
import { membersOf } from '../schema/schema-parts.ts';
import { isStandardSchema, issuesOf, jsonSchemaOf, type StandardSchema } from '../schema/standard-schema.ts';
import { checkValues } from '../schema/values.ts';
import { ArgumentError, redacted } from './argument-error.ts';
import { type Checked, checkShape } from './check.ts';

interface Prepared {
  readonly shape: ObjectShape;
  /** Without the arguments that take any value: they may be scripts or functions, which the validator can't copy. */
  readonly rules: VarsSchema;
}

const prepared = new WeakMap<object, Prepared>();

/** Like {@link checkShape}. The result also has the defaults of the schema. */
export function checkSchema<T>(
  given: T,
  schema: VarsSchema | StandardSchema,
  context: CheckContext,
): Checked<T> {
  const { shape, rules } = prepared.getOrInsertComputed(schema, () => prepare(schema, context.subject));
  const checked = checkShape(given, shape, context);
  const { values, problems } = checkValues(rules, Object(checked.value));
  const value = { ...checked.value, ...values };
  const messages = problems.map(({ path, rule }) => `${path} of ${context.subject} ${rule}`);
  if (messages.length === 0 && isStandardSchema(schema))
    for (const { path, message } of issuesOf(schema, value, `argumentSchema of ${context.subject}`))
      messages.push(`${path || 'the arguments'} of ${context.subject}: ${message}`);
  if (messages.length === 0) return { ...checked, value };
  const what = redacted(messages.join('; '), [...checked.revealed, ...secretsIn(values)]);
  throw new ArgumentError(what, ownPlace(currentStack()), 'correct the value, or the variable that sets it');
}

function prepare(schema: VarsSchema | StandardSchema, subject: string): Prepared {
  const name = `argumentSchema of ${subject}`;
  const json = (isStandardSchema(schema) ? jsonSchemaOf(schema, name, {}) : schema) as VarsSchema;
  if (json.type !== 'object' || !isMap(json.properties))
    throw new ArgumentError(
      `${name} must describe an object`,
      ownPlace(currentStack()),
      "write { type: 'object', properties: { … } }",
    );
  const typed = Object.entries(json.properties).filter(([, each]) =>
    Object.keys(each).some((key) => key !== 'description'),
  );
  return {
    shape: objectShapeOf({ additionalProperties: false, ...json }),
    rules: { type: 'object', properties: Object.fromEntries(typed) },
  };
}

function shapeOf(schema: Schema): Shape {
  return membersOf(schema).flatMap((member): Shape => {
    const choices = 'const' in member ? [member.const] : 'enum' in member ? member.enum : undefined;
    if (choices?.every((each) => Object(each) !== each)) return choices.map((literal) => ({ literal }));
    if (member.type === 'object') return [objectShapeOf(member)];
    if (member.type === 'array') return [{ items: shapeOf(member.items ?? {}) }];
    if (member.type === 'string' && member.format === 'secret') return ['string', 'Secret'];
    if (member.type === 'integer') return ['Integer'];
    const known = (['string', 'number', 'boolean', 'null'] as const).find((type) => type === member.type);
    return [known ?? 'unknown'];
  });
}

function objectShapeOf(schema: Extract<Schema, { type: 'object' }>): ObjectShape {
  const { properties = {}, required = [], additionalProperties: rest = true } = schema;
  return {
    fields: Object.fromEntries(Object.entries(properties).map(([key, each]) => [key, shapeOf(each)])),
    required: required.filter((key) => properties[key]?.default === undefined),
    ...(rest && { rest: shapeOf(rest === true ? {} : rest) }),
  };
}
