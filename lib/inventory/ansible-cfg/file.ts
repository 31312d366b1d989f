import { readFileSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { inputError, type Place } from '../../util/errors.ts';
import { expandHome } from '../../util/files/home.ts';
import { orUndefined } from '../../util/or-undefined.ts';
import { noBreakSpace, refuseCarriageReturns, refuseFence } from '../sources/pasted-text.ts';

/** What decides which `ansible.cfg` counts, and what overrides it. */
export interface Surroundings {
  readonly cwd: string;
  readonly env: Readonly<Record<string, string | undefined>>;
}

/** A setting as it is written, in the file or in the environment. */
export interface Written {
  readonly name: string;
  readonly text: string;
  readonly place: Place;
}

/** The first readable file of `ANSIBLE_CONFIG`, the current folder, the home folder and `/etc/ansible`. */
export function findFile(
  around: Surroundings,
  warn: (text: string) => void,
): { readonly file: string; readonly text: string } | undefined {
  const { cwd, env } = around;
  if (env['ANSIBLE_CONFIG']) {
    const path = expandPath(env['ANSIBLE_CONFIG'], cwd, around);
    const named = read(path) ?? read(join(path, 'ansible.cfg'));
    if (named) return named;
    warn(`ANSIBLE_CONFIG has no effect: ${path} can't be read`);
  }
  const here = read(join(cwd, 'ansible.cfg'));
  if (here) {
    if ((statSync(cwd).mode & 0o002) === 0) return here;
    warn(
      `${here.file} is ignored, as in Ansible: its directory is world-writable; name it in ANSIBLE_CONFIG to use it`,
    );
  }
  return read(join(env['HOME'] ?? expandHome('~'), '.ansible.cfg')) ?? read('/etc/ansible/ansible.cfg');
}

function read(file: string): ReturnType<typeof findFile> {
  return orUndefined(() => ({ file, text: readFileSync(file, 'utf8') }));
}

/** An absolute path, with `~`, `$NAME` and `{{CWD}}` replaced. */
export function expandPath(path: string, folder: string, { cwd, env }: Surroundings): string {
  const expanded = path
    .replaceAll('{{CWD}}', () => cwd)
    .replaceAll(/\$(\w+|\{\w+\})/g, (all, name: string) => env[name.replaceAll(/[{}]/g, '')] ?? all);
  return resolve(folder, expandHome(expanded));
}

/**
 * The settings by `section.name`, by the rules of Python's configparser: `=` or `:`, indented lines continue a value, and only
 * `;` begins a comment after a value. @throws PlayError `input`
 */
export function parseFile(text: string, file: string): ReadonlyMap<string, Written> {
  refuseCarriageReturns(text, file);
  refuseFence(text, file);
  const settings = new Map<string, Written>();
  let section: string | undefined;
  let last: { readonly indent: number; readonly setting: { text: string } } | undefined;
  for (const [index, whole] of text.split('\n').entries()) {
    const line = whole.replace(/^\s*#.*|(?:^|\s);.*/, '').trim();
    if (line === '') continue;
    const indent = whole.search(/\S/);
    const place = { file, line: index + 1, column: indent + 1 };
    if (last !== undefined && indent > last.indent) {
      last.setting.text = `${last.setting.text}\n${line}`.trim();
      continue;
    }
    last = undefined;
    const [, header] = /^\[([^\]]+)\]/.exec(line) ?? [];
    if (header !== undefined) {
      section = header;
      continue;
    }
    const [, name, value = ''] = /^([^=:]+?)\s*[=:]\s*(.*)$/.exec(line) ?? [];
    if (name === undefined || section === undefined) {
      throw inputError(
        name ? `the setting ${name} is outside any section` : 'the line is neither a section nor a setting',
        {
          where: place,
          next: 'write a section such as [defaults], and name = value below it',
        },
      );
    }
    if (name.endsWith('_args') && value.includes('\u00a0'))
      throw noBreakSpace({ ...place, column: whole.indexOf('\u00a0') + 1 });
    const setting = { name: name.toLowerCase(), text: value, place };
    const key = `${section}.${setting.name}`;
    if (settings.has(key))
      throw inputError(`${name} appears twice in [${section}]`, { where: place, next: 'keep one of them' });
    settings.set(key, setting);
    last = { indent, setting };
  }
  return settings;
}
