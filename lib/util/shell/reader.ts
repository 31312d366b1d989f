// Decides from the command word and the position of a value whether a second shell or an interpreter reads it as code.
import { parseArguments } from './arguments.ts';
import { type Command, commandsOf, MARK } from './commands.ts';
import { isShell, PROGRAMS, programName, type Runs } from './programs.ts';
import { type Guess, wrappedCommands } from './unlisted.ts';

/** Code that contains a value. */
export interface Embedded {
  /** `shell`, or the name of an interpreter. */
  readonly reader: string;
  /** The code as its reader receives it, with {@link MARK} for the value. */
  readonly text: string;
  /** The command line of an interpreter. */
  readonly words?: readonly string[];
  /** Set if the reader follows an unlisted command, or is inferred from the name of a file. */
  readonly guess?: Guess;
  /** Whether the lines of the code begin with a schedule. */
  readonly isCrontab?: boolean;
}

const PRINTS_ARGUMENTS = new Set(['echo', 'printf']);
const COPIES_INPUT = new Set(['cat', 'tee', 'sort', 'uniq']);
const WRITTEN_FILE = /(?:(?<![2-9<])>[>|]?|\btee\s+(?:-\S+\s+)*)\s*((?:\$\([^()]*\)|[^\s;&|<>()])+)/g;
const hasMark = (text: string): boolean => text.includes(MARK);

/** The embedded code around the marked value in a word of this script. Undefined if the value is data. */
export function embeddedInWord(script: string): Embedded | undefined {
  const command = commandAt(script, script.indexOf(MARK));
  if (command === undefined) return undefined;
  const { words, hereString = '', pipe } = command;
  if (hasMark(hereString)) return asInput(hereString, command);
  if (!words.slice(1).some(hasMark)) return undefined;
  if (PRINTS_ARGUMENTS.has(programName(words[0]))) return asPipedInput(printedText(words) ?? '', pipe);
  const printed = pipe && printedText(innermostCommand(words));
  const piped = printed && hasMark(printed) ? asPipedInput(printed, pipe) : undefined;
  return inArguments(words) ?? (piped && { ...piped, guess: 'likely' });
}

/** What `echo` prints, or the marked argument of `printf`. Undefined for other commands. */
export function printedText([command, ...words]: readonly string[]): string | undefined {
  const name = programName(command);
  if (!PRINTS_ARGUMENTS.has(name)) return undefined;
  return words.filter((word) => (name === 'echo' ? !/^-[neE]+$/.test(word) : hasMark(word))).join(' ');
}

/** The embedded code around a value in the text of a here-document. @param at the index of its `<<` in the script */
export function embeddedInDocument(script: string, at: number, text: string): Embedded | undefined {
  const shebang = /^\s*#!([^\n\0]*)\n/.exec(text)?.[1];
  const named = asInput(text, commandsOf(shebang ?? '')[0]);
  if (named?.reader === 'shell') return named;
  const command = commandAt(script, at);
  const input = asInput(text, command);
  // A value that is the whole document is the content of the file.
  if (input || !command || shebang !== undefined || text.trim() === MARK) return input;
  const isFiltered =
    /^(?:sed|grep|tr)$/.test(command.words[0] ?? '') && asPipedInput(text, command.pipe)?.reader === 'shell';
  const isScript = isFiltered || writtenFiles(script, command).some((file) => /\.(?:ba)?sh$/.test(file));
  return isScript ? { reader: 'shell', text, guess: 'likely' } : undefined;
}

/** The files that a command and the rest of its pipeline write, also through a launcher: `ssh web 'cat >file'`. */
export function writtenFiles(script: string, { start, end, pipe }: Command): readonly string[] {
  const matches = [...script.slice(start, end).replaceAll('\\\n', ' ').matchAll(WRITTEN_FILE)];
  const files = matches.map(([, file = '']) => file.replaceAll(/["']/g, ''));
  return pipe ? [...files, ...writtenFiles(script, pipe)] : files;
}

/** The command that contains this index of a script. */
export function commandAt(script: string, index: number): Command | undefined {
  return commandsOf(script).find(({ end }) => end > index);
}

/** The words of a command without its wrappers, such as `sudo`. */
export function innermostCommand(words: readonly string[]): readonly string[] {
  const inner = runsOf(words).commands?.[0];
  return inner?.length ? innermostCommand(inner) : words;
}

function inArguments(words: readonly string[]): Embedded | undefined {
  const { scripts = [], texts = [], commands = [] } = runsOf(words);
  const [script, text] = [scripts.find(hasMark), texts.find(hasMark)];
  if (script !== undefined) return { reader: 'shell', text: script };
  if (text !== undefined) return { reader: programName(words[0]), text, words };
  if (scripts.length + texts.length + commands.length === 0) return inWrapped(words, inArguments);
  return commands.map(inArguments).find(Boolean);
}

function inWrapped(words: readonly string[], find: typeof inArguments): Embedded | undefined {
  for (const wrapped of wrappedCommands(words)) {
    const embedded = find(wrapped.words);
    if (embedded) return { ...embedded, guess: embedded.guess === 'doubtful' ? 'doubtful' : wrapped.guess };
    if (wrapped.guess === 'likely') break;
  }
  return undefined;
}

/** Piped text is usually data, such as a password, so a doubtful launcher does not count. */
function asPipedInput(text: string, command: Command | undefined): Embedded | undefined {
  const embedded = asInput(text, command);
  return embedded?.guess === 'doubtful' ? undefined : embedded;
}

function asInput(text: string, command: Command | undefined): Embedded | undefined {
  if (command === undefined) return undefined;
  const { words, pipe } = command;
  if (COPIES_INPUT.has(programName(words[0]))) return asInput(text, pipe);
  const own = asInputOf(text, words);
  if (own || !/^(?:cat|tee|envsubst)$/.test(programName(innermostCommand(words)[0]))) return own;
  const filtered = asPipedInput(text, pipe);
  return filtered && { ...filtered, guess: 'likely' };
}

/** The text as code, if the command runs its standard input. A launcher passes its input to the last pipeline of its script. */
function asInputOf(text: string, words: readonly string[]): Embedded | undefined {
  const { input, scripts = [], texts = [], commands = [] } = runsOf(words);
  const name = programName(words[0]);
  if (input !== undefined)
    return { reader: input === 'script' ? 'shell' : name, text, isCrontab: name === 'crontab' };
  const find = (command: readonly string[]) => asInputOf(text, command);
  if (scripts.length + texts.length + commands.length === 0) return inWrapped(words, find);
  const inner = scripts.flatMap(commandsOf);
  const last = inner.findLast((command) => !inner.some(({ pipe }) => pipe === command));
  if (!last) return commands.map(find).find(Boolean);
  return asInput(text, last) ?? asInputOfEarlierShell(text, scripts.join('\n'));
}

/** Finds a shell that reads the input before the last command can, as in `bash -s || exit 1`. */
function asInputOfEarlierShell(text: string, script: string): Embedded | undefined {
  const commands = commandsOf(script);
  for (const command of commands) {
    const hasOwnInput =
      script.slice(command.start, command.end).includes('<') || commands.some(({ pipe }) => pipe === command);
    if (hasOwnInput) continue;
    const name = programName(innermostCommand(command.words)[0]);
    if (COPIES_INPUT.has(name) || name === 'read' || name === 'dd') return undefined;
    const embedded = isShell(name) || /^(?:su|sudo|ssh)$/.test(name) ? asInput(text, command) : undefined;
    if (embedded) return { guess: 'likely', ...embedded };
  }
  return undefined;
}

/** The scripts that a command passes to a second shell. */
export function launchedScripts(words: readonly string[]): readonly string[] {
  return runsOf(innermostCommand(words)).scripts ?? [];
}

function runsOf([command, ...words]: readonly string[]): Runs {
  const program = PROGRAMS.get(programName(command));
  if (program) return program.runs(parseArguments(words, program), words);
  // Any function or script can wrap `sh -c`. Directly after an option, the shell is a value: `useradd -s /bin/sh -c`.
  const start = words.findIndex((word, at) => isShell(word) && !/^--?\w[\w-]*$/.test(words[at - 1] ?? ''));
  return start < 0 ? {} : { scripts: runsOf(words.slice(start)).scripts ?? [] };
}
