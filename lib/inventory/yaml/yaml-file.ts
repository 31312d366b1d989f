import { inputError, type Place, type PlayError } from '../../util/errors.ts';
import { wasEncrypted } from '../../vault/current.ts';
import type { Entry, Value } from '../inventory.ts';
import { parseYaml } from './yaml-document.ts';
import { TOO_DEEP } from './yaml-mistakes.ts';
import { YamlValues } from './yaml-values.ts';

/** A YAML file as plain JSON values, with the place of each key. */
export interface YamlFile {
  /** `undefined` when the file contains nothing but comments. */
  readonly data: Value | undefined;
  /** Where the data begins. */
  readonly place: Place;
  /** Mistakes in values and keys of a file whose syntax is correct. */
  readonly mistakes: readonly PlayError[];
  /** The keys of a map within `data`; empty for any other value. */
  entries(map: Value | undefined): readonly Entry[];
}

/**
 * Reads YAML 1.2 (and so JSON) with anchors, merge keys and the booleans of YAML 1.1.
 * @throws PlayError of kind `input`, with its place, when the text isn't YAML.
 */
export function readYaml(text: string, file: string): YamlFile {
  try {
    const { root, at } = parseYaml(text, file);
    const values = new YamlValues(root, at, wasEncrypted(text));
    return {
      data: root === null ? undefined : values.read(root),
      place: at(root?.range?.[0] ?? 0),
      mistakes: values.mistakes,
      entries: (map) => (map !== null && typeof map === 'object' ? (values.entries.get(map) ?? []) : []),
    };
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    throw inputError(TOO_DEEP, { where: { file }, cause: error });
  }
}
