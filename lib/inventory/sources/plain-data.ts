import { inputError, type Place, type PlayError } from '../../util/errors.ts';
import { LIMITS } from '../../util/limits.ts';
import { Secret } from '../../util/secrets/secret.ts';
import type { Value } from '../inventory.ts';
import type { YamlFile } from '../yaml/yaml-file.ts';

/** Data that a program made, as if it were read from a YAML file; all of it has the same place. */
export function plainFile(data: Value, place: Place): YamlFile {
  return {
    data,
    place,
    mistakes: [],
    entries: (map) =>
      typeof map !== 'object' || map === null || Array.isArray(map)
        ? []
        : Object.entries(map).map(([key, value]) => ({
            key,
            isString: true,
            value,
            place,
            template: undefined,
          })),
  };
}

/** Converts what a program returned to data; collects what is not data, such as a function or a date. */
export function toData(given: unknown, where: Place, mistakes: PlayError[], path = '', depth = 0): Value {
  if (depth > LIMITS.nesting) {
    const what = `${path.slice(0, 60)}… contains itself, or is nested too deeply: more than ${LIMITS.nesting} levels`;
    throw inputError(what, { where });
  }
  if (given === null || typeof given === 'string' || typeof given === 'boolean') return given;
  if (typeof given === 'number' && Number.isFinite(given)) return given;
  if (given instanceof Secret) return given as unknown as Value;
  if (Array.isArray(given))
    return given.map((item, i) => toData(item, where, mistakes, `${path}[${i}]`, depth + 1));
  if (typeof given === 'object' && isPlain(given)) {
    return Object.fromEntries(
      Object.entries(given)
        .filter(([, value]) => value !== undefined)
        .map(([key, value]) => [
          key,
          toData(value, where, mistakes, path === '' ? key : `${path}.${key}`, depth + 1),
        ]),
    );
  }
  mistakes.push(
    inputError(`${path || 'the inventory'} is ${kindOf(given)}, which an inventory can't contain`, {
      where,
      next: 'use strings, numbers, booleans, lists, objects and secrets',
    }),
  );
  return null;
}

/** Also an object of another realm, such as one that a loader created. */
function isPlain(value: object): boolean {
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === null || Object.getPrototypeOf(prototype) === null;
}

function kindOf(value: unknown): string {
  if (typeof value === 'object' && value !== null) return `an object of the class ${value.constructor.name}`;
  return typeof value === 'number' || value === undefined ? String(value) : `a ${typeof value}`;
}
