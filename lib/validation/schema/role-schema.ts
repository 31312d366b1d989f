import { inputError, type Place } from '../../util/errors.ts';
import { isMap } from '../../util/is-map.ts';
import { inferSchema } from './infer-schema.ts';
import type { CheckedVars, VarsSchema } from './schema.ts';
import { isStandardSchema, jsonSchemaOf } from './standard-schema.ts';

const EMPTY: VarsSchema = { type: 'object', additionalProperties: false, properties: {} };

/**
 * The schema of a role, from its `vars` and from the values of its `defaults`.
 * @throws PlayError `input` if `vars` is no schema of an object
 */
export function roleSchema(
  role: string,
  vars: unknown,
  defaults: CheckedVars | undefined,
  where: Place,
): VarsSchema {
  const given = isStandardSchema(vars)
    ? jsonSchemaOf(vars, `vars of role ${role}`, where)
    : (vars ?? { ...EMPTY });
  if (!isMap(given) || !isMap(given['properties']))
    throw inputError(`vars of role ${role} is not the schema of an object`, {
      where,
      next: "write values as defaults: { … } and files as varsFiles: '…'; a schema is { type: 'object', properties: { … } }",
    });
  const schema = given as unknown as VarsSchema;
  if (defaults === undefined) return schema;
  const inferred = Object.entries(defaults).map(([name, value]) => [
    name,
    { ...(schema.properties[name] ?? inferSchema([value])), ...(value !== undefined && { default: value }) },
  ]);
  return { ...schema, properties: { ...schema.properties, ...Object.fromEntries(inferred) } };
}
