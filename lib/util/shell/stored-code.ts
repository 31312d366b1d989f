// Follows a value into a shell variable or a file that is executed later. The same text may also be used as data, so `sh` does not
// quote it for that second reader.
import { type Command, commandsOf, isAtCommandStart, MARK, unquoted } from './commands.ts';
import { openedAt } from './place.ts';
import { isShell } from './programs.ts';
import { embeddedAt, type Hole, isLiteral, surroundingsOf } from './quoting.ts';
import {
  commandAt,
  type Embedded,
  embeddedInWord,
  innermostCommand,
  launchedScripts,
  printedText,
  writtenFiles,
} from './reader.ts';

/** Code that is stored before it runs. */
export interface StoredCode extends Embedded {
  /** The variable or file, for a message. */
  readonly store: string;
}

const SHELL_FILE =
  /\.(?:ba)?sh(?:\.tmp|\.new)?$|\.(?:bashrc|zshrc|(?:bash_)?profile)$|^\/etc\/(?:profile$|rc\.local$|default\/|cron)/;

/** The code that the value becomes a part of. Undefined if nothing is known to execute it. */
export function storedCode(hole: Hole): StoredCode | undefined {
  const { script, document } = surroundingsOf(hole, openedAt(hole.before));
  const command = commandAt(script, document?.at ?? script.indexOf(MARK));
  if (command === undefined) return undefined;
  const whole = hole.before + MARK + hole.after;
  const declared = /^(?:export|local|readonly|declare)$/.test(command.words[0] ?? '') ? command.words : [];
  const assignment = [...command.assignments.map(unquoted), ...declared].find((word) => word.includes(MARK));
  const [, name, assigned = ''] = /^(\w+)\+?=(.*)/s.exec(assignment ?? '') ?? [];
  if (name !== undefined) return inVariable(name, assigned, whole);
  const text = document?.text ?? printedText(command.words);
  if (text === undefined) return inFunction(command, whole) ?? afterVariable(command, hole.before);
  if (!text.includes(MARK)) return undefined;
  const captured = /(\w+)="?\$\($/.exec(whole.slice(0, -script.length))?.[1];
  if (captured !== undefined && !command.pipe) return inVariable(captured, text, whole);
  const format = command.words[0] === 'printf' ? command.words[1] : undefined;
  if (format?.includes('%q') || /^\s*#!(?!.*sh\b)/.test(text)) return undefined;
  const written = format?.includes(MARK) === false ? formatted(format, command.words.slice(2)) : text;
  const files = [...writtenFiles(script, command), ...copiedFiles(command)];
  const isRun = files.some(
    (file) => SHELL_FILE.test(assignedValue(file, hole.before) ?? file) || isExecuted(file, script),
  );
  const isCrontab = /\bcron(?:tab\b|\.d\/)/.test(script);
  return isRun && written.includes(MARK)
    ? { reader: 'shell', text: written, store: 'a file', isCrontab }
    : undefined;
}

/** The file to which `install`, `cp` or `dd` copies its input. */
function copiedFiles({ words }: Command): readonly string[] {
  const line = innermostCommand(words).join(' ');
  return /^(?:(?:install|cp) .*\/dev\/stdin |dd .*\bof=)(\S+)/.exec(line)?.slice(1) ?? [];
}

/** What `printf` prints for the marked argument. It repeats the format until all arguments are used. */
function formatted(format: string, words: readonly string[]): string {
  const parts = format.replaceAll('\\n', '\n').split(/%[sd]/);
  const at = words.findIndex((word) => word.includes(MARK));
  return String.raw({ raw: parts }, ...words.slice(at - (at % (parts.length - 1))));
}

/** Follows an argument into a function of the same script, as in `remote() { ssh web "$@"; }`. */
function inFunction({ words }: Command, script: string): StoredCode | undefined {
  const [name = '', ...rest] = words;
  const at = words.findIndex((word) => word.includes(MARK));
  if (at < 1 || !/^[\w-]+$/.test(name)) return undefined;
  const body = new RegExp(String.raw`(?<![\w-])${name}\s*\(\)\s*\{(.*?)[;\n]\s*\}`, 's').exec(script)?.[1];
  if (body === undefined || /\bshift\b/.test(body)) return undefined;
  const code =
    inVariable(String(at), words[at] ?? '', body) ??
    // After `sh -c SCRIPT`, or as a command, "$@" keeps its words. ssh and eval join them.
    (/\b(?:ssh|eval)\b/.test(body)
      ? inVariable('1', rest.join(' '), body.replaceAll('$1', '_').replaceAll(/\$[@*]/g, '$$1'))
      : undefined);
  return code && { ...code, store: `an argument of ${name}` };
}

/** Finds a launcher that the script keeps in a variable, as in `SSH="ssh web"; $SSH "…"`. */
function afterVariable({ rawWords: [first = '', ...rest] }: Command, before: string): StoredCode | undefined {
  const launcher = assignedValue(first, before);
  const code = launcher === undefined ? undefined : embeddedInWord([launcher, ...rest].join(' '));
  return code && { ...code, store: `an argument of ${first}` };
}

/** For a word that is one variable, the value that the preceding code has last assigned to it. */
function assignedValue(word: string, before: string): string | undefined {
  const name = /^"?\$\{?(\w+)\}?"?$/.exec(word)?.[1];
  if (name === undefined) return undefined;
  const assignment = commandsOf(before)
    .flatMap(({ assignments }) => assignments)
    .findLast((each) => each.startsWith(`${name}=`));
  return assignment && unquoted(assignment).slice(name.length + 1);
}

function inVariable(name: string, text: string, marked: string): StoredCode | undefined {
  const script = marked.replace(MARK, '_');
  const store = `the variable ${name}`;
  for (const use of script.matchAll(new RegExp(String.raw`(?<!\\)\$(?:${name}\b|\{${name}\})`, 'g'))) {
    const hole = { before: script.slice(0, use.index), after: script.slice(use.index + use[0].length) };
    const opened = openedAt(hole.before);
    if (isLiteral(opened.at(-1))) continue;
    if (opened.length === 0 && isAtCommandStart(hole.before) && !hole.before.endsWith('='))
      return { reader: 'shell', text, store };
    const embedded = embeddedAt(hole, opened);
    if (embedded) return { ...embedded, text: embedded.text.replace(MARK, () => text), store };
  }
  return undefined;
}

function isExecuted(file: string, script: string): boolean {
  const isFile = (word = '') => word.replace(/^\.\//, '') === file.replace(/^\.\//, '');
  return commandsOf(script).some(({ words, start, end }) => {
    if (launchedScripts(words).some((inner) => isExecuted(file, inner))) return true;
    const [name = '', ...rest] = innermostCommand(words);
    const input = /(?<!<)<\s*["']?([^\s"'<]+)/.exec(script.slice(start, end))?.[1];
    if (isShell(name) || /^(?:\.|source|crontab)$/.test(name))
      return isFile(rest.find((word) => !word.startsWith('-')) ?? input);
    if (name === 'ssh') return isFile(input) && rest.some((word) => isShell(word.split(' ')[0]));
    return /[/$]/.test(name) && isFile(name);
  });
}
