// Decides from the command word and the position of a value whether a second shell or an interpreter reads it as code.
import { parseArguments } from './arguments.ts';
import { type Command, commandsOf, MARK } from './commands.ts';
import { isShell, PROGRAMS, programName, type Runs } from './programs.ts';

/** Code that contains a value. */
export interface Embedded {
  /** `shell`, or the name of an interpreter. */
  readonly reader: string;
  /** The code as its reader receives it, with {@link MARK} for the value. */
  readonly text: string;
}

const PRINTS_ARGUMENTS = new Set(['echo', 'printf']);
const COPIES_INPUT = new Set(['cat', 'tee', 'sort', 'uniq']);
const hasMark = (text: string): boolean => text.includes(MARK);

/** The embedded code around the marked value in a word of this script. Undefined if the value is data. */
export function embeddedInWord(script: string): Embedded | undefined {
  const command = commandAt(script, script.indexOf(MARK));
  if (command === undefined) return undefined;
  const { words, hereString = '', pipe } = command;
  if (hasMark(hereString)) return asInput(hereString, command);
  if (!words.slice(1).some(hasMark)) return undefined;
  const name = programName(words[0]);
  if (!PRINTS_ARGUMENTS.has(name)) return inArguments(words);
  const printed = words
    .slice(1)
    .filter((word) => (name === 'echo' ? !/^-[neE]+$/.test(word) : hasMark(word)));
  return asInput(printed.join(' '), pipe);
}

/** The same for a value in the text of a here-document. @param at the index of its `<<` in the script */
export function embeddedInDocument(script: string, at: number, text: string): Embedded | undefined {
  const shebang = /^\s*#!([^\n\0]*)\n/.exec(text)?.[1];
  if (shebang && commandsOf(shebang).some(({ words }) => inputReader(words) === 'shell'))
    return { reader: 'shell', text };
  return asInput(text, commandAt(script, at));
}

function commandAt(script: string, index: number): Command | undefined {
  return commandsOf(script).find(({ end }) => end > index);
}

function inArguments(words: readonly string[]): Embedded | undefined {
  const { scripts = [], texts = [], commands = [] } = runsOf(words);
  const [script, text] = [scripts.find(hasMark), texts.find(hasMark)];
  if (script !== undefined) return { reader: 'shell', text: script };
  if (text !== undefined) return { reader: programName(words[0]), text };
  return commands.map(inArguments).find(Boolean);
}

function asInput(text: string, command: Command | undefined): Embedded | undefined {
  if (command === undefined) return undefined;
  if (COPIES_INPUT.has(programName(command.words[0]))) return asInput(text, command.pipe);
  const reader = inputReader(command.words);
  return reader === undefined ? undefined : { reader, text };
}

/** What runs the standard input of a command. A launcher passes its input to the last pipeline of its script. */
function inputReader(words: readonly string[]): string | undefined {
  const { input, scripts = [], commands = [] } = runsOf(words);
  if (input !== undefined) return input === 'script' ? 'shell' : programName(words[0]);
  const inner = scripts.flatMap(commandsOf);
  const last = inner.findLast((command) => !inner.some(({ pipe }) => pipe === command));
  return last ? asInput('', last)?.reader : commands.map(inputReader).find(Boolean);
}

function runsOf([command, ...words]: readonly string[]): Runs {
  const program = PROGRAMS.get(programName(command));
  if (program) return program.runs(parseArguments(words, program), words);
  // Any function or script can wrap `sh -c`. Directly after an option, the shell is a value: `useradd -s /bin/sh -c`.
  const start = words.findIndex((word, at) => isShell(word) && !/^--?\w[\w-]*$/.test(words[at - 1] ?? ''));
  return start < 0 ? {} : { scripts: runsOf(words.slice(start)).scripts ?? [] };
}
