import { resolve } from 'node:path';
import { inputError, type Place } from '../../util/errors.ts';
import { isMap } from '../../util/is-map.ts';
import { readAll } from '../../util/mistakes.ts';
import { workingDirectory } from '../../util/working-directory.ts';
import type { Entry, HashBehaviour, Inventory, InventoryHost, VarDefinition, Vars } from '../inventory.ts';
import { combineMistakes } from '../mistakes.ts';
import { readInput } from '../sources/read-input.ts';
import { mapHost } from '../unparsed.ts';
import { readYaml } from '../yaml/yaml-file.ts';
import { varsOf } from './boolean-words.ts';
import { mergeMaps, overridden } from './merge.ts';
import { bindTemplates, isTemplate } from './templates.ts';
import { readAssignment, splitAssignments } from './words.ts';

/** The variables of all `-e` options of a command line; a later option overrides an earlier one. */
export interface ExtraVars {
  readonly vars: Vars;
  /** Names whose value is a string only because it came as `key=value`; a schema may convert it to its own type. */
  readonly loose: ReadonlySet<string>;
  /** The variables that contain an unquoted `yes`, `no`, `on` or `off` in YAML, with that text in place of the boolean. */
  readonly words?: Vars;
  /** By variable: the option that set it, when that was not `-e`. */
  readonly flags?: ReadonlyMap<string, string>;
  /** By variable: every `-e` that sets it, in order. */
  readonly definitions?: ReadonlyMap<string, readonly VarDefinition[]>;
  /** @internal The values of the `-e` options. */
  readonly args?: readonly string[];
}

/** What set a variable of the command line, as a place for errors: an option, or a line of a file. */
export function extraVarPlace({ flags, definitions }: ExtraVars, name: string): Place {
  const flag = flags?.get(name);
  return flag === undefined ? (definitions?.get(name)?.at(-1)?.place ?? { file: '-e' }) : { file: flag };
}

/** No `-e` at all. */
export const noExtraVars: ExtraVars = { vars: {}, loose: new Set() };

/**
 * Parses the values of `-e` options. It accepts `key=value` (several, separated by spaces, quoted when needed),
 * `{json}` and `@file` in YAML or JSON.
 * @param cwd the directory that a relative `@file` starts from.
 * @throws PlayError of kind `input` whose place is the option, without the values, which may be secret.
 */
export async function parseExtraVars(
  args: readonly string[],
  cwd: string = workingDirectory(),
  { hashBehaviour }: { readonly hashBehaviour?: HashBehaviour | undefined } = {},
): Promise<ExtraVars> {
  const vars = new Map<string, Assignment>();
  const loose = new Set<string>();
  const definitions = new Map<string, VarDefinition[]>();
  const reading = args.map(async (arg) => {
    const text = arg.trim();
    const isLoose = !/^[@{[]/.test(text);
    return { text, isLoose, entries: isLoose ? assignments(text) : await structured(text, cwd) };
  });
  for (const { text, isLoose, entries } of await readAll(reading)) {
    for (const entry of entries) {
      const { key: name, value } = entry;
      vars.set(name, hashBehaviour === 'merge' ? mergeMaps(vars.get(name), entry) : entry);
      const place = text.startsWith('@') && entry.place !== undefined ? entry.place : { file: '-e' };
      definitions.getOrInsert(name, []).push({ value, place, from: '-e' });
      if (isLoose) loose.add(name);
      else loose.delete(name);
    }
  }
  const words = varsOf(vars, 'words');
  return { vars: varsOf(vars), loose, definitions, args, ...(Object.keys(words).length > 0 && { words }) };
}

/** The inventory with variables that override those of every host; their place is `-e`. */
export function withExtraVars(inventory: Inventory, vars: Vars): Inventory {
  const names = new Set(Object.keys(vars));
  if (names.size === 0) return inventory;
  const over = (host: InventoryHost): InventoryHost => ({
    ...host,
    vars: overridden(host, vars),
    isDefault: (variable) => !names.has(variable) && host.isDefault?.(variable) === true,
    place: (variable) => (names.has(variable) ? { file: '-e' } : host.place(variable)),
    definitions: (variable) => [
      ...host.definitions(variable),
      ...(names.has(variable) ? [extraDefinition(vars, variable)] : []),
    ],
    textOf: (variable) => (names.has(variable) ? undefined : host.textOf?.(variable)),
  });
  const hosts = new Map(
    [...inventory.hosts].map(([name, host]) => [name, host.vaultError ? host : mapHost(host, over)]),
  );
  return bindTemplates({ ...inventory, hosts });
}

function extraDefinition(vars: Vars, name: string): VarDefinition {
  return {
    // A getter, so that a template is an error only if its value is used.
    get value() {
      return vars[name] ?? null;
    },
    place: { file: '-e' },
    from: '-e',
  };
}

/** A variable that one option sets. */
type Assignment = Pick<Entry, 'key' | 'value' | 'template' | 'words'> & Partial<Pick<Entry, 'place'>>;

function assignments(text: string): Assignment[] {
  const where = optionPlace(text);
  if (/^[./]/.test(text)) {
    throw inputError('a variables file needs an @ before its name', { where, next: `-e @${text}` });
  }
  const words = splitAssignments(text);
  if (words === undefined)
    throw inputError('a quote is not closed', {
      where,
      next: 'close it, or put a backslash before a quote that belongs to the value',
    });
  if (words.length === 0) throw inputError('-e has no value', { where, next: 'write -e name=value' });
  return words.map((word) => {
    const { name, value } = readAssignment(word) ?? {};
    if (name !== undefined && value !== undefined) {
      return { key: name, value, template: isTemplate(value) ? where : undefined };
    }
    throw inputError('-e expects name=value', {
      where,
      next: 'quote a value that contains spaces: -e \'name="two words"\', or write JSON: -e \'{"name": …}\'',
    });
  });
}

async function structured(text: string, cwd: string): Promise<readonly Assignment[]> {
  if (!text.startsWith('@')) return readVars(text, '-e "{…}"');
  const file = text.slice(1);
  if (file === '') throw inputError('no file name follows @', { where: optionPlace(text), next: '-e @FILE' });
  return readVars(await readInput(resolve(cwd, file), 'variables'), file);
}

/** The variables in the text of a YAML or JSON file. @throws PlayError `input` with all mistakes */
export function readVars(text: string, file: string): readonly Entry[] {
  const yaml = readYaml(text, file);
  if (!isMap(yaml.data)) {
    throw inputError('variables must be a map of names to values', {
      where: yaml.place,
      next: 'write each variable as name: value',
    });
  }
  const entries = yaml.entries(yaml.data);
  const mistakes = entries
    .filter((entry) => !entry.isString)
    .map(({ key, place }) =>
      inputError(`the variable name ${key} is not a string`, { where: place, next: 'quote it' }),
    );
  if (yaml.mistakes.length + mistakes.length > 0) throw combineMistakes([...yaml.mistakes, ...mistakes]);
  return entries;
}

/** The option without its values, safe to show: `-e "password=… port=…"`. */
function optionPlace(text: string): Place {
  // With an unclosed quote, names and values can't be told apart; only the first name is certain.
  const words = splitAssignments(text) ?? [text];
  const names = words.flatMap((word) => (word.includes('=') ? [`${word.replace(/=.*$/s, '')}=…`] : []));
  return { file: `-e "${names.length === 0 && words.length === 1 ? text : names.join(' ')}"` };
}
