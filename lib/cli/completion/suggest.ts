import type { Argument, Command, Option } from 'commander';
import { loadAddedModules, loadInstalledModules } from '../../extras/ansible/index.ts';
import { addParams } from '../options/params.ts';
import { filesFor, playbooksFor } from './files.ts';
import { TypedProject } from './project.ts';
import { nextArgument, optionOf, readTyped, splitFlag, type Typed } from './typed.ts';

/** A word that can complete the command line. */
export interface Suggestion {
  readonly word: string;
  readonly description?: string | undefined;
}

type Source = (project: TypedProject, start: string) => Promise<readonly string[]> | readonly string[];

const patterns: Source = async (project, start) => lastPart(start, /[:,][&!]?/g, await project.hosts());
const tags: Source = async (project, start) => lastPart(start, /,/g, await project.tags());
const files: Source = (_, start) => filesFor(start);
const playbooks: Source = (_, start) => playbooksFor(start);

/** Where the values of options and arguments come from, by their names. */
const SOURCES: Readonly<Record<string, Source>> = {
  inventory: files,
  limit: patterns,
  pattern: patterns,
  host: patterns,
  graph: patterns,
  tags,
  skipTags: tags,
  role: (project) => project.roles(),
  explain: (project) => project.variables(),
  extraVars: async (project, start) =>
    start.startsWith('@')
      ? filesFor(start.slice(1)).map((path) => `@${path}`)
      : (await project.variables()).map((name) => `${name}=`),
  playbook: playbooks,
  playbooks,
  modules: async () => (await loadInstalledModules())(),
  added: async () => (await loadAddedModules())(),
};

/**
 * The words that can stand at the end of a command line. They come from the same definitions as the help.
 * @param words without the name of the program; the last one is incomplete or empty
 */
export async function suggest(program: Command, words: readonly string[]): Promise<readonly Suggestion[]> {
  const start = words.at(-1) ?? '';
  if (words.length === 2 && words[0] === 'help') {
    const { topics } = await import('../reference/topics.ts');
    const named = topics().map(({ name, kind }) => ({ word: name, description: kind }));
    return [...(await suggest(program, [start])), ...named.filter(({ word }) => word.startsWith(start))];
  }
  const typed = readTyped(program, words.slice(0, -1));
  const project = projectOf(typed, program);
  const found = await suggestions(typed, start, project);
  return found.filter(({ word }) => word.startsWith(start));
}

/** The first argument of a run, or of a command that takes a playbook, is the playbook. */
function projectOf({ words, values, command }: Typed, program: Command): TypedProject {
  const playbook = command === program ? words[0] : words.find((word) => /\.[cm]?[jt]s$/.test(word));
  return new TypedProject(playbook, values.get('inventory') ?? []);
}

async function suggestions(
  typed: Typed,
  start: string,
  project: TypedProject,
): Promise<readonly Suggestion[]> {
  const { command, open } = typed;
  if (open !== undefined && (open.required || !start.startsWith('-'))) return valuesOf(open, start, project);
  if (start.startsWith('-')) {
    const [flag, value] = splitFlag(start);
    await addPlaybookParams(typed, project);
    if (value === undefined) return optionsOf(command);
    const option = optionOf(command, flag);
    const found = option === undefined ? [] : await valuesOf(option, value, project);
    return found.map(({ word }) => ({ word: `${flag}=${word}` }));
  }
  const argument = nextArgument(typed);
  const inner = typed.words.length > 0 ? [] : commandsOf(command);
  return [...(argument === undefined ? [] : await valuesOf(argument, start, project)), ...inner];
}

/** The parameters of a playbook are options, too. */
async function addPlaybookParams({ command, words }: Typed, project: TypedProject): Promise<void> {
  if (command.parent !== null || words.length === 0) return;
  const loaded = await project.playbook();
  if (loaded !== undefined && 'make' in loaded.playbook) addParams(command, loaded.playbook);
}

/** The same options and commands as in the help. */
function optionsOf(command: Command): readonly Suggestion[] {
  return command
    .createHelp()
    .visibleOptions(command)
    .flatMap(({ long, description }) => (long ? [{ word: long, description }] : []));
}

function commandsOf(command: Command): readonly Suggestion[] {
  return command
    .createHelp()
    .visibleCommands(command)
    .map((each) => ({ word: each.name(), description: each.description() }));
}

async function valuesOf(
  of: Option | Argument,
  start: string,
  project: TypedProject,
): Promise<readonly Suggestion[]> {
  if (of.argChoices !== undefined) return of.argChoices.map((word) => ({ word }));
  const name = 'attributeName' in of ? of.attributeName() : of.name();
  const takesFile = /file|directory/.test('flags' in of ? of.flags : of.name());
  const source = Object.hasOwn(SOURCES, name) ? SOURCES[name] : takesFile ? files : undefined;
  const words = source === undefined ? [] : await source(project, start);
  return [...new Set(words)].map((word) => ({ word }));
}

/** For a list such as `web:&eu`: the words for its last part, each after the parts before it. */
function lastPart(start: string, separator: RegExp, words: readonly string[]): readonly string[] {
  const last = [...start.matchAll(separator)].at(-1);
  const before =
    last === undefined ? (/^[&!]/.exec(start)?.[0] ?? '') : start.slice(0, last.index + last[0].length);
  return words.map((word) => before + word);
}
