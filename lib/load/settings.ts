import type { ProjectConfig } from '../model/config.ts';
import { UNDO } from '../run/check-options.ts';
import { inputError, type Place } from '../util/errors.ts';
import {
  count,
  filled,
  flag,
  isMap,
  type Kinds,
  misfitsOf,
  oneOf,
  someFilled,
  texts,
} from '../util/kinds.ts';
import { didYouMean } from '../util/text/nearest.ts';

const OUTPUTS = ['live', 'plain', 'json'];

/** Every setting of a project. */
const SETTINGS: Kinds<ProjectConfig> = {
  inventory: someFilled,
  forks: [(value) => Number.isFinite(value) && count[0](value), count[1]],
  user: filled,
  privateKey: filled,
  become: flag,
  becomeUser: filled,
  vaultId: someFilled,
  publicVars: texts,
  secretStringMethods: flag,
  output: [oneOf(OUTPUTS)[0], OUTPUTS.join(', ')],
  diff: flag,
  acceptNew: flag,
  undo: UNDO,
  journal: [(value) => value === false || filled[0](value), 'a directory or false'],
};
export const settingNames = Object.keys(SETTINGS) as readonly (keyof ProjectConfig)[];

/** The environment variable of a setting: `TS_PLAY_BECOME_USER` for `becomeUser`. */
export function variableOf(name: string): string {
  return `TS_PLAY_${name.replaceAll(/[A-Z]/g, (letter) => `_${letter}`).toUpperCase()}`;
}

/** The value that the text of an environment variable stands for. */
function valueIn(text: string, name: keyof ProjectConfig): unknown {
  if (name === 'inventory') return [text];
  if (name === 'vaultId' || name === 'publicVars') return text.split(',').map((each) => each.trim());
  if (name === 'forks') return Number(text);
  if (name === 'undo') return { true: true, false: false }[text] ?? text;
  if (name === 'journal' && text === 'false') return false;
  return SETTINGS[name] === flag ? { true: true, false: false }[text] : text;
}

/** The settings in environment variables; empty ones don't count. @throws PlayError `input` for an invalid value */
export function settingsIn(env: Readonly<Record<string, string | undefined>>): ProjectConfig {
  return Object.fromEntries(
    settingNames.flatMap((name) => {
      const variable = variableOf(name);
      const given = env[variable];
      if (given === undefined || given === '') return [];
      const value = valueIn(given, name);
      const [test, mustBe] = SETTINGS[name];
      if (test(value)) return [[name, value]];
      throw inputError(`${variable} must be ${mustBe}, but it is ${JSON.stringify(given)}`, {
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
  if (!isMap(given)) {
    throw inputError('the configuration has no settings', {
      where: placeOf(''),
      next: "write: export default defineConfig({ inventory: 'hosts.yml' })",
    });
  }
  const [misfit] = misfitsOf(given, SETTINGS);
  if (misfit === undefined) return given;
  const [name, mustBe] = misfit;
  const where = placeOf(name);
  if (mustBe === undefined) {
    const next = didYouMean(name, settingNames) ?? `the settings are: ${settingNames.join(', ')}`;
    throw inputError(`unknown setting "${name}"`, { where, next });
  }
  throw inputError(`the setting "${name}" must be ${mustBe}`, {
    where,
    next: 'correct it, or remove it to use the default',
  });
}
