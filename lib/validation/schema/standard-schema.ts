// Schemas of other libraries, through Standard JSON Schema: https://standardschema.dev/json-schema

import { inputError, messageOf, type Place } from '../../util/errors.ts';
import { isMap } from '../../util/is-map.ts';
import { Mistakes } from '../../util/mistakes.ts';
import { Secret } from '../../util/secrets/secret.ts';
import type { CheckedVars, VarsSchema } from './schema.ts';
import { mapParts } from './schema-parts.ts';
import { UnsetSecret } from './unset-secret.ts';

type Convert = (options: { readonly target: 'draft-07' }) => Record<string, unknown>;

/** A schema of Zod, or of another library with this interface. `T` is the type of its values. */
export interface StandardSchema<T = unknown> {
  readonly '~standard': {
    readonly types?: { readonly output: T } | undefined;
    readonly jsonSchema: { readonly input: Convert; readonly output: Convert };
    readonly validate?: (value: unknown) => unknown;
  };
}

interface Issue {
  readonly message: string;
  readonly path?: readonly (PropertyKey | { readonly key: PropertyKey })[];
}

/** Some libraries make their schemas functions. */
export function isStandardSchema(value: unknown): value is StandardSchema {
  return '~standard' in Object(value);
}

/** @throws PlayError `input` for a schema that JSON Schema can't express, such as one that converts values */
export function jsonSchemaOf(
  { '~standard': standard }: StandardSchema,
  subject: string,
  where: Place,
): unknown {
  if (standard.jsonSchema === undefined)
    throw inputError(`${subject} can't be converted to JSON Schema`, {
      where,
      next: 'use a library with Standard JSON Schema, such as Zod from 4.2 on, or write JSON Schema',
    });
  try {
    // It fails for conversions, which would not run.
    standard.jsonSchema.output({ target: 'draft-07' });
    const root = standard.jsonSchema.input({ target: 'draft-07' });
    return inlined(root, root, ['#']);
  } catch (cause) {
    throw inputError(`${subject} can't be converted to JSON Schema`, {
      where,
      why: messageOf(cause),
      next: 'describe the values as an inventory has them, and convert them in the tasks',
    });
  }
}

/**
 * Without references, so that each variable can be checked by itself. An object refuses the keys that the library would drop.
 * @param open the references that lead here: the library itself checks a part that contains itself
 */
function inlined(part: unknown, root: object, open: readonly string[]): unknown {
  if (!isMap(part)) return mapParts(part, (item) => inlined(item, root, open));
  const { $ref, ...rest } = part;
  if (typeof $ref === 'string') {
    if (open.includes($ref)) return rest;
    const keys = $ref.split('/').slice(1);
    const target = keys.reduce<unknown>((each, key) => Reflect.get(Object(each), key), root);
    return inlined({ ...Object(target), ...rest }, root, [...open, $ref]);
  }
  const isObject = part['type'] === 'object' && isMap(part['properties']);
  const whole = isObject ? { additionalProperties: false, ...part } : part;
  return mapParts(whole, (item, key) => (key === 'default' && !isObject ? item : inlined(item, root, open)));
}

/** Applies the rules that JSON Schema has lost, such as Zod's `refine`. @throws PlayError `input` */
export function refuseIssues(
  schema: StandardSchema,
  { properties }: VarsSchema,
  role: string,
  hosts: readonly { readonly name: string; readonly vars: CheckedVars }[],
): void {
  const mistakes = new Mistakes();
  for (const { name, vars } of hosts) {
    const set = Object.keys(properties).filter((key) => vars[key] !== undefined);
    const values = Object.fromEntries(set.map((key) => [key, vars[key]]));
    for (const { message, path } of issuesOf(schema, values, `vars of role ${role}`)) {
      const subject = path === '' ? 'the variables' : `variable ${path}`;
      mistakes.add(
        inputError(`${subject} of role ${role}: ${message}`, {
          where: { host: name },
          next: 'correct the value',
        }),
      );
    }
  }
  mistakes.refuse();
}

/** The rules that the values break, each with a path such as `limits.max`. @throws PlayError `input` for an asynchronous rule */
export function issuesOf(
  { '~standard': { validate } }: StandardSchema,
  values: unknown,
  subject: string,
): readonly { readonly path: string; readonly message: string }[] {
  const result = validate?.(revealed(values));
  if (result instanceof Promise)
    throw inputError(`${subject} has an asynchronous rule`, { next: 'make it synchronous' });
  const { issues = [] }: { readonly issues?: readonly Issue[] } = Object(result);
  return issues.map(({ message, path = [] }) => ({
    message,
    path: path.map((each) => String(typeof each === 'object' ? each.key : each)).join('.'),
  }));
}

function revealed(value: unknown): unknown {
  if (value instanceof UnsetSecret) return '';
  return value instanceof Secret ? value.reveal() : mapParts(value, revealed);
}
