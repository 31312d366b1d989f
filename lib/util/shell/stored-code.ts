// Follows a value into a shell variable or a file that is executed later. The same text may also be used as data, so `sh` does not
// quote it for that second reader.
import { commandsOf, isAtCommandStart, MARK, unquoted } from './commands.ts';
import { openedAt } from './place.ts';
import { isShell } from './programs.ts';
import { embeddedAt, type Hole, isLiteral, surroundingsOf } from './quoting.ts';
import { commandAt, type Embedded, innermostCommand, printedText, writtenFiles } from './reader.ts';

/** Code that is stored before it runs. */
export interface StoredCode extends Embedded {
  /** The variable or file, for a message. */
  readonly store: string;
}

const SHELL_FILE =
  /\.(?:ba)?sh$|\.(?:bashrc|zshrc|(?:bash_)?profile)$|^\/etc\/(?:profile$|rc\.local$|default\/|cron)/;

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
  if (!text?.includes(MARK)) return undefined;
  const captured = /(\w+)="?\$\($/.exec(whole.slice(0, -script.length))?.[1];
  if (captured !== undefined && !command.pipe) return inVariable(captured, text, whole);
  const format = command.words[0] === 'printf' ? command.words[1] : undefined;
  if (format?.includes('%q') || /^\s*#!(?!.*sh\b)/.test(text)) return undefined;
  const written =
    format?.includes(MARK) === false ? format.replaceAll('\\n', '\n').replace('%s', () => text) : text;
  const isRun = writtenFiles(script, command).some(
    (file) => SHELL_FILE.test(file) || isExecuted(file, script),
  );
  return isRun && written.includes(MARK) ? { reader: 'shell', text: written, store: 'a file' } : undefined;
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
    const [name = '', ...rest] = innermostCommand(words);
    const input = /(?<!<)<\s*["']?([^\s"'<]+)/.exec(script.slice(start, end))?.[1];
    if (isShell(name) || /^(?:\.|source|crontab)$/.test(name))
      return isFile(rest.find((word) => !word.startsWith('-')) ?? input);
    if (name === 'ssh') return isFile(input) && rest.some((word) => isShell(word.split(' ')[0]));
    return /[/$]/.test(name) && isFile(name);
  });
}
