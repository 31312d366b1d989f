import type { ErrorObject, ValidateFunction } from 'ajv';
import { quickAjv } from '../../util/ajv.ts';
import { inputError, type Place, type PlayError } from '../../util/errors.ts';
import { isPlainlyValid } from '../../util/plainly-valid.ts';
import { Secret } from '../../util/secrets/secret.ts';
import { didYouMean } from '../../util/text/nearest.ts';
import type { Entry, Value } from '../inventory.ts';
import { groupKeys, inventorySchema } from './schema.ts';
import type { YamlFile } from './yaml-file.ts';

// Compiled on first use, so that an import of the library costs nothing when no inventory is read.
let compiled: ValidateFunction | undefined;

/** Everything in the file that doesn't have the shape of an inventory. */
export function structureMistakes(yaml: YamlFile): PlayError[] {
  if (isPlainlyValid(yaml.data, inventorySchema)) return [];
  compiled ??= quickAjv({ verbose: true, strict: false }).compile(inventorySchema);
  if (compiled(yaml.data)) return [];
  return (compiled.errors ?? []).map((error) => mistake(error, yaml));
}

function mistake(error: ErrorObject, yaml: YamlFile): PlayError {
  const path = error.instancePath
    .split('/')
    .slice(1)
    .map((part) => part.replaceAll('~1', '/').replaceAll('~0', '~'));
  if (error.keyword === 'additionalProperties') {
    const key = String(error.params['additionalProperty']);
    return inputError(`unknown key "${key}" in the group "${path.at(-1)}"`, {
      where: placeOf([...path, key], yaml),
      next:
        didYouMean(key, groupKeys) ??
        'a group has only hosts, vars and children; write variables under vars, and hosts under hosts',
    });
  }
  const name = path.at(-1);
  if (error.keyword === 'pattern') {
    return inputError(`"${name}" is a string of several words, but must be a map`, {
      where: placeOf(path, yaml),
      next: 'write each name on its own line, with a colon after it: "name:"',
    });
  }
  const expected = String(error.parentSchema?.['description']);
  return inputError(
    `${name === undefined ? 'an inventory' : `"${name}"`} must be ${expected}, but is ${kindOf(error.data)}`,
    { where: placeOf(path, yaml), next: advice(error.data, path) },
  );
}

/** What to write instead. Only every second part of a path is a name that the user chose. */
function advice(data: unknown, path: readonly string[]): string {
  const name = path.at(-1);
  if (path.length === 0) return 'name the hosts, as in\nall:\n  hosts:\n    web1:';
  const isSection = path.length % 2 === 0;
  if (isSection && name === 'vars') return variablesAdvice(data);
  if (isSection) return 'write each name as a key on its own line: "name:"';
  if (path.at(-2) === 'hosts') {
    return typeof data === 'string'
      ? variablesAdvice(data)
      : 'write its variables below it; if it is a variable of the host above, indent it further';
  }
  return 'write the names of its hosts below it, under "hosts:"';
}

function variablesAdvice(data: unknown): string {
  if (Array.isArray(data)) return 'write each variable as "name: value", without "- " before it';
  if (typeof data === 'string' && /^\w[\w.-]*:\S/.test(data)) {
    return 'write a space after the colon of each variable: "name: value"';
  }
  return 'write each variable on its own line, with a colon and a space: "name: value"';
}

/** Where the last key of the path is; for an unknown path, its last known key. */
function placeOf(path: readonly string[], yaml: YamlFile): Place {
  let place = yaml.place;
  let data: Value | undefined = yaml.data;
  for (const key of path) {
    const entry = yaml.entries(data).find((candidate) => candidate.key === key);
    if (entry === undefined) break;
    place = entry.place;
    data = entry.value;
  }
  return place;
}

function kindOf(data: unknown): string {
  if (Array.isArray(data)) return 'a list';
  return typeof data === 'boolean' ? `${data}` : `a ${typeof data}`;
}

/** Secrets where an inventory needs names: only values of variables can be encrypted. */
export function misplacedSecrets(yaml: YamlFile): PlayError[] {
  const found: PlayError[] = [];
  const entries = (entry: Entry) => {
    if (!(entry.value instanceof Secret)) return yaml.entries(entry.value);
    found.push(
      inputError(`"${entry.key}" can't be secret: only the values of variables can`, {
        where: entry.place,
        next: 'encrypt each value, or the whole file: ts-play vault encrypt FILE',
      }),
    );
    return [];
  };
  const readGroup = (group: Entry): void => {
    for (const section of entries(group)) {
      const members = entries(section);
      if (section.key === 'hosts') members.forEach(entries);
      if (section.key === 'children') members.forEach(readGroup);
    }
  };
  yaml.entries(yaml.data).forEach(readGroup);
  return found;
}
