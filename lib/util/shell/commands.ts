// Splits shell code into simple commands, with their words and pipes.
import { stepsOf } from './place.ts';

/** Marks the position of a value in shell code. */
export const MARK = '\0';

export class Command {
  /** The index of its first word or redirection. */
  start = 0;
  /** The index behind its last word or redirection. */
  end = 0;
  /** The command word and the arguments as they are written. Leading assignments and redirections are left out. */
  readonly rawWords: string[] = [];
  /** The assignments and keywords before the command word, as they are written. */
  readonly assignments: string[] = [];
  /** The word after `<<<`. */
  hereString?: string;
  /** The command that reads its output through a pipe. */
  pipe?: Command;

  /** The words without quotes. Only the few commands around a value need them. */
  get words(): readonly string[] {
    return this.rawWords.map(unquoted);
  }
}

const TOKEN = /(\d*(?:<<<|<<-?|[<>][&|>]?)|&>>?)|(\|[|&]?|[;&()\n])|[^ \t\n;&|()<>]+/g;
const OPTIONS_VARIABLE = /^"?\$\{?(?:\w*_|ssh)?(?:opts?|options|flags)(?:\[@\]|:?-)?\}?"?$/i;
/** A word that looks up the path of a program. The group is the program's name. */
export const PROGRAM_LOOKUP = /^"?(?:\$\(|`)\s*(?:command -v|which|type -[pP]) ([\w.-]+)\s*[)`]"?$/;
const OPENS_GROUP = /^(?:[({]|if|do)$/;
const CLOSES_GROUP = /^(?:[)}]|fi|done)$/;
const BEFORE_COMMAND = /^(?:!|then|else|elif|while|until)$|^[\w\0]+\+?=/;

/**
 * Whether a new command, or the value of its first assignment, begins after this code, which must end outside of quotes. Neither
 * is ever embedded code.
 */
export function isAtCommandStart(code: string): boolean {
  return /(?:^|(?<!\\)(?:[\n;]|&&|\|\|))[ \t]*(?:\w+=)?$/.test(code);
}

/** The commands outside of substitutions, in order. */
export function commandsOf(code: string): readonly Command[] {
  const commands: Command[] = [];
  /** For each open group, the index of its first command. */
  const groups: number[] = [];
  /** The index of the first command whose output a `|` would take. */
  let first = 0;
  let writers: readonly Command[] = [];
  let current: Command | undefined;
  let redirection: string | undefined;
  for (const { 0: token, 1: operator, 2: separator, index } of masked(code).matchAll(TOKEN)) {
    if (token === '{' && current?.rawWords[0] === 'function') current = undefined;
    const isFirstWord = !current?.rawWords.length && redirection === undefined;
    if (separator || (isFirstWord && (OPENS_GROUP.test(token) || CLOSES_GROUP.test(token)))) {
      if (OPENS_GROUP.test(token)) groups.push(commands.length);
      if (CLOSES_GROUP.test(token)) first = groups.pop() ?? commands.length;
      if (token === '|' || token === '|&') writers = commands.slice(first);
      [current, redirection] = [undefined, undefined];
      continue;
    }
    if (current === undefined) {
      current = new Command();
      current.start = index;
      first = commands.push(current) - 1;
      for (const writer of writers) writer.pipe ??= current;
      writers = [];
    }
    current.end = index + token.length;
    const word = code.slice(index, current.end);
    if (redirection === '<<<') current.hereString = unquoted(word);
    if (!operator && !redirection)
      (isFirstWord && BEFORE_COMMAND.test(token) ? current.assignments : current.rawWords).push(word);
    redirection = operator;
  }
  return commands;
}

/** Code of the same length, with `%` for quoted characters and expansions, and spaces for comments and here-documents. */
export function masked(code: string): string {
  let result = '';
  for (const { text, outermost, isDelimiter, depth } of stepsOf(code)) {
    if (outermost === 'a here-document' && isDelimiter && depth === 1 && text === '\n') result += text;
    else if (outermost === 'a here-document' || outermost === 'a comment') result += ' '.repeat(text.length);
    else if (outermost === undefined && text === '\\\n') result += '  ';
    else result += outermost !== undefined || text.startsWith('\\') ? '%'.repeat(text.length) : text;
  }
  return result;
}

/** A word after quote removal. `$name` and a program lookup stay, a variable whose name means options becomes `$OPTIONS`, and any other expansion becomes `_`. */
export function unquoted(word: string): string {
  if (!/['"\\$`#]/.test(word) || PROGRAM_LOOKUP.test(word)) return word;
  if (OPTIONS_VARIABLE.test(word)) return '$OPTIONS';
  const steps = stepsOf(word.replace(/^("?)\$\{SHELL\b[^}\0]*\}/, '$1$$SHELL'));
  const parts = steps.map(({ text, outermost, isDelimiter, depth }) => {
    if (outermost === undefined) return text.replace(/^\\/, '');
    if (depth > 1 || !/quotes|'/.test(outermost)) return text.includes(MARK) ? MARK : isDelimiter ? '_' : '';
    if (isDelimiter) return '';
    return outermost === 'double quotes' ? text.replace(/^\\(?:\n|(?=["\\$`]))/, '') : text;
  });
  return parts.join('');
}
