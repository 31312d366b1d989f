import { defineTask } from '../../model/define-task.ts';
import { Secret } from '../../util/secrets/secret.ts';
import { SHAPES } from '../support/argument-shapes.ts';
import { fingerprint } from '../support/fingerprint.ts';
import { type EditedFile, editType, type FileEdit, ifMissing, isSecretText } from './edited-file.ts';
import { withSetting } from './ini-text.ts';

/**
 * A new key is appended to its section. A line in which it is commented out is replaced instead. The task also
 * understands `key: value` lines and multi-line values.
 */
export interface IniSettingWant extends EditedFile {
  /** The section name, without brackets. Default: the lines above the first section. */
  readonly section?: string | undefined;
  /** The name of the setting. To remove the whole section, omit `key` and set `state: 'absent'`. */
  readonly key?: string | undefined;
  /**
   * Required unless `state` is `absent`. For a list, the task repeats the key on one line per item. For `null`, the
   * task writes the key without a value.
   */
  readonly value?:
    | string
    | number
    | boolean
    | Secret
    | null
    | readonly (string | number | Secret)[]
    | undefined;
  /** If false, keep the lines that set this key to other values, even with `state: 'absent'`. Default `true`. */
  readonly exclusive?: boolean | undefined;
  /** What is written between key and value. Default `' = '`. */
  readonly separator?: ' = ' | '=' | undefined;
  /** The desired state. Default `'present'`. */
  readonly state?: 'present' | 'absent' | undefined;
  /** Create the file if it does not exist. Default `true`. */
  readonly create?: boolean | undefined;
}

const iniSettingType = editType<IniSettingWant>(
  {
    name: 'iniSetting',
    argumentShape: SHAPES.IniSettingWant,
    title: (want) =>
      `setting ${want.state === 'absent' ? 'absent from' : 'in'} ${want.path}: ${nameOf(want)}`,
    validate,
  },
  fileEdit,
);

/**
 * Sets or removes one key in an INI file, and preserves comments.
 * @example
 * iniSetting({ path: '/etc/php/8.2/fpm/php.ini', section: 'PHP', key: 'memory_limit', value: '256M' })
 */
export const iniSetting = defineTask(iniSettingType);

function validate(want: IniSettingWant): void {
  const { path, section = '', key, value, state } = want;
  // A key that is unset, or has Ansible's name, must not remove the whole section.
  if (
    key === undefined &&
    (state !== 'absent' || section === '' || want.exclusive === false || 'key' in want || 'option' in want)
  )
    throw new Error(`setting in ${path} needs key`);
  if (value === undefined && (state !== 'absent' || want.exclusive === false))
    throw new Error(`setting in ${path} needs value`);
  if (/^[\s[]|\s$|[\n\r\0]/.test(section)) throw new Error(`'${section}' is not the name of a section`);
  if (key !== undefined && /^$|^[\s[#;]|\s$|[=\n\r\0]/.test(key))
    throw new Error(`'${key}' is not the name of a key`);
  if (valuesOf(want).some((each) => /[\n\r\0]/.test(each ?? '')))
    throw new Error(`the value of ${key} in ${path} must be a single line`);
}

function nameOf({ section, key }: IniSettingWant): string {
  return [section && `[${section}]`, key].filter(Boolean).join(' ');
}

function valuesOf({ value = [], state, exclusive = true }: IniSettingWant): readonly (string | null)[] {
  if (state === 'absent' && exclusive) return [];
  if (value === null) return [null];
  return [value].flat().map((each) => (each instanceof Secret ? each.reveal() : String(each)).trim());
}

function fileEdit(want: IniSettingWant): FileEdit {
  const { path, section = '', key, separator = ' = ', state, create = true } = want;
  const values = valuesOf(want);
  const hasSecret = want.secret === true || [want.value].flat().some(isSecretText);
  const to = values.length === 0 || state === 'absent' ? 'absent' : values.join(', ');
  const only = want.exclusive === false ? (state === 'absent' ? 'remove' : 'add') : undefined;
  const parts = (only ? values : []).map((each) => [
    `${nameOf(want)} = ${hasSecret ? fingerprint(each) : each}`,
    state ?? 'present',
  ]);
  // A task that removes the section would remove the key, too.
  if (section !== '' && state !== 'absent' && values.length > 0) parts.push([`[${section}]`, 'present']);
  return {
    file: want,
    hasSecret,
    part: nameOf(want),
    desired: only ? 'several values' : hasSecret ? fingerprint(to) : to,
    more: Object.fromEntries(parts),
    change: { what: 'setting', to: hasSecret ? '***' : to },
    ifMissing: ifMissing(state, create),
    edit: (text) => withSetting(text, { path, section, key, values, separator, only }),
  };
}
