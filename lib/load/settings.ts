import type { ProjectConfig } from '../model/config.ts';
import { inputError, type Place } from '../util/errors.ts';
import { isMap } from '../util/is-map.ts';
import { adviceFor, hasShape, misfitsOf, type ShapeOf } from '../util/shapes/check-options.ts';
import { OPTION_SHAPES } from '../util/shapes/option-shapes.ts';
import { describeShape } from '../util/shapes/shape.ts';

/** Every setting of a project. */
const SETTINGS: ShapeOf<ProjectConfig> = OPTION_SHAPES.ProjectConfig;
export const settingNames = Object.keys(SETTINGS.fields) as readonly (keyof ProjectConfig)[];

/** The environment variable of a setting: `TS_PLAY_BECOME_USER` for `becomeUser`. */
export function variableOf(name: string): string {
  return `TS_PLAY_${name.replaceAll(/[A-Z]/g, (letter) => `_${letter}`).toUpperCase()}`;
}

/** The first reading of an environment variable that its setting accepts. The commas of an inventory belong to a list of hosts. */
function valueIn(text: string, name: keyof ProjectConfig): unknown {
  const list = name === 'inventory' ? [text] : text.split(',').map((each) => each.trim());
  const test = (value: unknown) => hasShape(value, SETTINGS.fields[name]);
  return test(['item']) ? list : [{ true: true, false: false }[text], Number(text), text].find(test);
}

/** The settings in environment variables; empty ones don't count. @throws PlayError `input` for an invalid value */
export function settingsIn(env: Readonly<Record<string, string | undefined>>): ProjectConfig {
  return Object.fromEntries(
    settingNames.flatMap((name) => {
      const variable = variableOf(name);
      const given = env[variable];
      if (given === undefined || given === '') return [];
      const value = valueIn(given, name);
      const shape = SETTINGS.fields[name];
      if (hasShape(value, shape)) return [[name, value]];
      throw inputError(`${variable} must be ${describeShape(shape)}, but it is ${JSON.stringify(given)}`, {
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
    const next = adviceFor(name, settingNames, 'settings');
    throw inputError(`unknown setting "${name}"`, { where, next });
  }
  throw inputError(`the setting "${name}" must be ${mustBe}`, {
    where,
    next: 'correct it, or remove it to use the default',
  });
}
