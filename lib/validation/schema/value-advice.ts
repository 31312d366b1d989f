import type { ErrorObject } from 'ajv';
import { isMap } from '../../util/is-map.ts';
import { Secret } from '../../util/secrets/secret.ts';
import { didYouMean } from '../../util/text/nearest.ts';

/** What YAML 1.1, and so Ansible, reads as booleans. */
const TRUE = /^(?:yes|on|y)$/i;
const FALSE = /^(?:no|off|n)$/i;

/** What to write instead of a value that doesn't match its schema. @param whole the variable's value, which contains the wrong one */
export function adviceFor(
  { keyword, params, instancePath, schemaPath, parentSchema }: ErrorObject,
  whole: unknown,
  hasDefault: boolean,
): string {
  const value = instancePath.split('/').slice(1).reduce(partAt, whole);
  const typed = keyword === 'type' && typeAdvice(params['type'], value);
  if (typed) return typed;
  if (keyword === 'type' && params['type'] === 'object') {
    const [first = 'key'] = Object.keys(parentSchema?.['properties'] ?? {});
    const keys: readonly string[] = parentSchema?.['required']?.length ? parentSchema['required'] : [first];
    return `write a map, such as { ${keys.map((key) => `${key}: …`).join(', ')} }`;
  }
  const [inner] = isMap(value) && !(value instanceof Secret) ? Object.keys(value) : [];
  if (inner && params['type'] === 'string' && schemaPath.endsWith('/additionalProperties/type'))
    return `write one value for each key, without nesting, such as ${instancePath.split('/').at(-1)}.${inner}: …`;
  const allowed = keyword === 'enum' ? (params['allowedValues'] as readonly unknown[]).map(String) : [];
  const near = typeof value === 'string' ? didYouMean(value, allowed) : undefined;
  return near ?? (hasDefault ? 'correct the value, or remove it to use the default' : 'correct the value');
}

function typeAdvice(type: unknown, value: unknown): string | undefined {
  if (type === 'boolean' && typeof value === 'string') {
    if (TRUE.test(value)) return `write true instead of ${value}`;
    if (FALSE.test(value)) return `write false instead of ${value}`;
  }
  const isText = typeof value === 'string' && value.trim() !== '';
  if ((type === 'integer' || type === 'number') && isText && Number.isFinite(Number(value)))
    return 'write the number without quotes';
  if (type === 'string' && (typeof value === 'number' || typeof value === 'boolean'))
    return 'write the value in quotes';
  if (type === 'array' && isText) return 'write a list, also for one value: [ … ]';
  return undefined;
}

function partAt(value: unknown, key: string): unknown {
  return value instanceof Secret ? undefined : Reflect.get(Object(value), key);
}
