import { dirname, relative } from 'node:path';
import { inputError, type PlayError } from '../../util/errors.ts';
import { absolutePath, processPath, workingDirectory } from '../../util/working-directory.ts';
import { expandPath, type Surroundings, type Written } from './file.ts';

/** Finds settings in the file and in the environment, and remembers which were asked for. */
export class SettingReader {
  /** The settings that were found. */
  readonly used = new Set<Written>();
  /** All names that were asked for. */
  readonly known = new Set<string>();
  readonly #written: ReadonlyMap<string, Written>;
  readonly #around: Surroundings;

  constructor(written: ReadonlyMap<string, Written>, around: Surroundings) {
    this.#written = written;
    this.#around = around;
  }

  /** @param names `section.name` and variables of the environment, separated by spaces; the last one that is set counts */
  read<T>(names: string, convert: (setting: Written) => T): T | undefined {
    const setting = names
      .split(' ')
      .map((name): Written => {
        this.known.add(name);
        return this.#written.get(name) ?? { name, text: this.#around.env[name] ?? '', place: { file: name } };
      })
      .findLast((each) => text(each) !== '');
    if (setting === undefined) return undefined;
    this.used.add(setting);
    return convert(setting);
  }

  /** A path of the file starts in its folder, one of the environment in the current folder. */
  path(setting: Written, given = text(setting)): string {
    const { cwd } = this.#around;
    const { file = '', line } = setting.place;
    return shortPath(expandPath(given, line === undefined ? cwd : dirname(absolutePath(file)), this.#around));
  }
}

/** Relative to the working directory, if it is below it. */
export function shortPath(path: string): string {
  const near = relative(workingDirectory(), path);
  return near === '' || near.startsWith('..') ? path : processPath(near);
}

/** The value without its quotes. */
export function text(setting: Pick<Written, 'text'>): string {
  return setting.text.trim().replace(/^(["'])(.*)\1$/s, '$2');
}

/** Values that commas separate. */
export function list(setting: Written): readonly string[] {
  return setting.text.split(',').flatMap((item) => text({ text: item }) || []);
}

/** Undefined for a value that is no boolean. */
export function truthOf(setting: Written): boolean | undefined {
  if (/^(?:y|yes|on|1|t|true)$/i.test(text(setting))) return true;
  // Ansible takes all other text for false, so a comment does no harm here.
  return /^(?:n|no|off|0|f|false)(?:\s+#.*)?$/i.test(text(setting)) ? false : undefined;
}

/** @throws PlayError `input` */
export function flag(setting: Written): boolean {
  const truth = truthOf(setting);
  if (truth === undefined) throw invalid(setting, 'true or false');
  return truth;
}

/** @throws PlayError `input` */
export function count(setting: Written): number {
  if (!/^0*[1-9]\d*$/.test(text(setting))) throw invalid(setting, 'a positive whole number');
  return Number(text(setting));
}

/** A name, such as that of a user. @throws PlayError `input` */
export function word(setting: Written): string {
  if (/\s#|\n/.test(setting.text)) throw invalid(setting, 'one name');
  return text(setting);
}

/** The error for a value of the wrong kind. */
export function invalid({ name, text: given, place }: Written, expected: string): PlayError {
  return inputError(`${name} must be ${expected}, but it is ${JSON.stringify(given)}`, {
    where: place,
    next: given.includes('#')
      ? 'begin a comment after a value with ; instead of #'
      : 'correct it, or remove it to use the default',
  });
}
