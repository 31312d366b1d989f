import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Value } from '../../../inventory/inventory.ts';
import { readYaml } from '../../../inventory/yaml/yaml-file.ts';
import { inputError, type Place } from '../../../util/errors.ts';
import { isMap } from '../../../util/is-map.ts';
import { didYouMean } from '../../../util/text/nearest.ts';

/** What the hosts of a lab have in addition to what the lab itself needs. */
export interface Profile {
  /** Debian packages that are installed before the first boot. */
  readonly packages: readonly string[];
  /** Debian packages that `apt-get install` can add on a host without a network, with all they depend on. */
  readonly offered: readonly string[];
  /** Absolute paths, shell patterns allowed, that the image must not have, such as keys that each host makes for itself. */
  readonly removed: readonly string[];
  /** Debian source packages whose upstream archives `lab up` puts into the folder of sources. */
  readonly sources: readonly string[];
  /** Whether the hosts may run containers. This allows the keyring and `bpf` system calls, which nspawn otherwise blocks. */
  readonly nestedContainers?: true;
}

const NESTED = 'nestedContainers';
type Part = Exclude<keyof Profile, typeof NESTED>;

/** Hosts with only what the lab itself needs. */
export const bare: Profile = { packages: [], offered: [], removed: [], sources: [] };

/** Where `lab up` looks for a new lab's profile, in the current folder. */
export const profileFiles = ['lab.profile.yml', 'inventory/lab.profile.yml'] as const;

const PACKAGE = /^[a-z0-9][a-z0-9+.-]+$/;
const SHAPES: Readonly<Record<Part, { readonly shape: RegExp; readonly what: string }>> = {
  packages: { shape: PACKAGE, what: 'the name of a Debian package' },
  offered: { shape: PACKAGE, what: 'the name of a Debian package' },
  // They are not quoted in the script, so that the shell expands their patterns.
  removed: { shape: /^(?:\/[\w.*?+-]+)+$/, what: 'an absolute path' },
  sources: { shape: PACKAGE, what: 'the name of a Debian source package' },
};
const KEYS = [...Object.keys(SHAPES), NESTED];
const KEYS_HELP = `its keys are ${KEYS.join(', ')}`;

/**
 * Reads a profile: a YAML map in which every key is optional.
 * @throws PlayError `input` with the place of the mistake
 */
export async function readProfile(file: string): Promise<Profile> {
  const text = await readFile(file, 'utf8').catch((cause: Error) => {
    throw inputError(`can't read the lab's profile ${file}`, { why: cause.message, cause });
  });
  return parseProfile(text, file);
}

/** Parses the text of a profile. */
export function parseProfile(text: string, file: string): Profile {
  const yaml = readYaml(text, file);
  const [mistake] = yaml.mistakes;
  if (mistake) throw mistake;
  if (yaml.data === undefined) return bare;
  if (!isMap(yaml.data))
    throw inputError("a lab's profile must be a map of lists", { where: yaml.place, next: KEYS_HELP });
  const parts = yaml.entries(yaml.data).flatMap(({ key, place, value }): [string, unknown][] => {
    if (key === NESTED) return isSwitchedOn(key, value, place) ? [[key, true]] : [];
    if (!isPart(key))
      throw inputError(`unknown key "${key}" in a lab's profile`, {
        where: place,
        next: didYouMean(key, KEYS) ?? KEYS_HELP,
      });
    return [[key, listOf(key, value, place)]];
  });
  return { ...bare, ...Object.fromEntries(parts) };
}

/**
 * A profile with only packages, as in `--packages a,b`.
 * @throws PlayError `input`
 */
export function packagesOnly(text: string): Profile {
  const packages = text
    .split(',')
    .map((name) => name.trim())
    .filter(Boolean);
  if (packages.length === 0)
    throw inputError('--packages names no package', { next: '--packages nginx,curl, or --bare for none' });
  for (const name of packages) check('packages', name, { file: '--packages' });
  return { ...bare, packages };
}

/** The profile in a folder, if there is one, and its path relative to the folder. @throws PlayError `input` */
export async function profileIn(
  folder: string,
): Promise<{ readonly file: string; readonly profile: Profile } | undefined> {
  const file = profileFiles.find((name) => existsSync(join(folder, name)));
  return file === undefined ? undefined : { file, profile: await readProfile(join(folder, file)) };
}

function isSwitchedOn(key: string, value: Value, where: Place): boolean {
  if (typeof value !== 'boolean') throw inputError(`"${key}" must be true or false`, { where });
  return value;
}

function listOf(part: Part, value: Value, place: Place): readonly string[] {
  if (value === null) return [];
  if (!Array.isArray(value)) throw inputError(`"${part}" must be a list`, { where: place });
  return value.map((item) => check(part, item, place));
}

function check(part: Part, value: unknown, where: Place): string {
  if (typeof value === 'string' && SHAPES[part].shape.test(value)) return value;
  throw inputError(`${JSON.stringify(value)} in "${part}" is not ${SHAPES[part].what}`, { where });
}

function isPart(key: string): key is Part {
  return Object.hasOwn(SHAPES, key);
}
