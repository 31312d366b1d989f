import type { ProjectConfig } from '../model/config.ts';
import { inputError, type Place } from '../util/errors.ts';
import { didYouMean } from '../util/text/nearest.ts';

/** A kind of value: whether a value is one, how errors call it, and how to read it from a text. */
interface Kind {
  readonly is: (value: unknown) => boolean;
  readonly name: string;
  readonly read: (text: string) => unknown;
}

const isText = (value: unknown) => typeof value === 'string' && value.trim() !== '';
const text: Kind = { is: isText, name: 'a string that is not empty', read: (given) => given };
const texts = (read: Kind['read']): Kind => ({
  is: (value) => isText(value) || (Array.isArray(value) && value.length > 0 && value.every(isText)),
  name: 'a string or a list of strings',
  read,
});
const flag: Kind = {
  is: (value) => typeof value === 'boolean',
  name: 'true or false',
  read: (given) => ({ true: true, false: false })[given],
};
const count: Kind = {
  is: (value) => Number.isInteger(value) && Number(value) > 0,
  name: 'a positive whole number',
  read: Number,
};
const OUTPUTS = ['live', 'plain', 'json'];

/** Every setting of a project. */
const SETTINGS: Readonly<Record<keyof ProjectConfig, Kind>> = {
  inventory: texts((given) => [given]),
  forks: count,
  user: text,
  privateKey: text,
  become: flag,
  becomeUser: text,
  vaultId: texts((given) => given.split(',').map((each) => each.trim())),
  output: {
    is: (value) => OUTPUTS.includes(String(value)),
    name: OUTPUTS.join(', '),
    read: (given) => given,
  },
  diff: flag,
  acceptNew: flag,
  journal: {
    is: (value) => value === false || isText(value),
    name: 'a folder or false',
    read: (given) => (given === 'false' ? false : given),
  },
};
const NAMES = Object.keys(SETTINGS) as readonly (keyof ProjectConfig)[];

/** The environment variable of a setting: `TS_PLAY_BECOME_USER` for `becomeUser`. */
export function variableOf(name: string): string {
  return `TS_PLAY_${name.replaceAll(/[A-Z]/g, (letter) => `_${letter}`).toUpperCase()}`;
}

/** The names of all settings. */
export const settingNames: readonly string[] = NAMES;

/** The settings in environment variables; empty ones don't count. @throws PlayError `input` for an invalid value */
export function settingsIn(env: Readonly<Record<string, string | undefined>>): ProjectConfig {
  return Object.fromEntries(
    NAMES.flatMap((name) => {
      const variable = variableOf(name);
      const given = env[variable];
      if (given === undefined || given === '') return [];
      const value = SETTINGS[name].read(given);
      if (SETTINGS[name].is(value)) return [[name, value]];
      throw inputError(`${variable} must be ${SETTINGS[name].name}, but it is ${JSON.stringify(given)}`, {
        next: 'correct it, or remove it to use the default',
      });
    }),
  );
}

/**
 * Checks the content of a configuration file.
 * @param placeOf where a setting is; an empty name stands for all of them
 * @throws PlayError `input` for an unknown setting or an invalid value
 */
export function checkedSettings(given: unknown, placeOf: (name: string) => Place): ProjectConfig {
  if (typeof given !== 'object' || given === null || Array.isArray(given)) {
    throw inputError('the configuration has no settings', {
      where: placeOf(''),
      next: "write: export default defineConfig({ inventory: 'hosts.yml' })",
    });
  }
  for (const [name, value] of Object.entries(given)) {
    const where = placeOf(name);
    const kind = Object.hasOwn(SETTINGS, name) ? SETTINGS[name as keyof ProjectConfig] : undefined;
    if (kind === undefined) {
      throw inputError(`unknown setting "${name}"`, {
        where,
        next: didYouMean(name, NAMES) ?? `the settings are: ${NAMES.join(', ')}`,
      });
    }
    if (value !== undefined && !kind.is(value)) {
      throw inputError(`the setting "${name}" must be ${kind.name}`, {
        where,
        next: 'correct it, or remove it to use the default',
      });
    }
  }
  return given;
}
