import { isMap } from '../../util/is-map.ts';
import { isDecrypted } from '../../util/secrets/decrypted-secret.ts';
import { Secret } from '../../util/secrets/secret.ts';
import type { Schema } from './schema.ts';
import { jsonType } from './schema-parts.ts';

/** Returns the samples that a text stands for, if it is a template. `undefined` among them is a value of any type. */
type Resolve = (text: string) => readonly unknown[];

/** The schema of all values that are like these. Nothing is known of an empty list, an empty map or null. */
export function inferSchema(given: readonly unknown[], resolve?: Resolve): Schema {
  const samples = given
    .map(sampleOf)
    .flatMap((each) => (typeof each === 'string' && resolve?.(each)) || [each]);
  if (samples.includes(undefined) || samples.every((each) => each === null)) return {};
  const groups = Map.groupBy(samples, (each) =>
    each instanceof Secret && !isDecrypted(each) ? 'secret' : jsonType(each),
  );
  const members = [...groups].map(([type, own]) => memberOf(type, own, resolve));
  const [only, second] = members;
  return only !== undefined && second === undefined ? only : { anyOf: members };
}

/** A string of an encrypted file has the type that it has in a plain file. Only a template is revealed: the run would hide any other text. */
function sampleOf(value: unknown): unknown {
  if (!(value instanceof Secret) || !isDecrypted(value)) return value;
  return value.matches(/\{[{%]/) ? value.reveal() : '';
}

function memberOf(type: string, samples: readonly unknown[], resolve?: Resolve): Schema {
  if (type === 'secret') return { type: 'string', format: 'secret' };
  if (type === 'array') return { type, items: inferSchema(samples.flat(), resolve) };
  if (type === 'object') return mapOf(samples.filter(isMap), resolve);
  return type === 'string' || type === 'number' || type === 'boolean' || type === 'null' ? { type } : {};
}

/** A map may lack keys of the samples, and have others. */
function mapOf(samples: readonly Readonly<Record<string, unknown>>[], resolve?: Resolve): Schema {
  const keys = [...new Set(samples.flatMap(Object.keys))];
  if (keys.length === 0) return { type: 'object' };
  const valuesOf = (key: string) => samples.flatMap((each) => (key in each ? [each[key]] : []));
  const properties = Object.fromEntries(keys.map((key) => [key, inferSchema(valuesOf(key), resolve)]));
  return { type: 'object', properties };
}
