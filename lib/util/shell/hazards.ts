// Finds the values whose quoting may not be what their author means. No message shows a value.
import { MARK } from './commands.ts';
import { isCronSyntax } from './cron.ts';
import { interpretation } from './interpreters.ts';
import { openedAt } from './place.ts';
import { embeddedAt, type Hole, holeIn, quotingAt, surroundingsOf, Unquotable } from './quoting.ts';
import { commandAt, type Embedded, innermostCommand } from './reader.ts';
import { storedCode } from './stored-code.ts';

/** Returns the warning for a value with special characters. @param isFirst false for the later items of a list */
export type Hazard = (value: string, isFirst: boolean) => string | undefined;

const AS_SCRIPT = '\x24{sh`app \x24{value}`.quoted()}';
const QUOTED = /^(?:[\w-]+=)?(['"]).*\1$|^(?:[\w/.-]*\\ )+[\w/.-]*$/s;
const SEVERAL_ARGUMENTS = /^--?\w[\w-]*(?:\s|=\S*\s+-)|\s(?:&&|\|\|)\s/;
/** A variable, a substitution, a home directory or a pattern of file names. */
const EXPANSION = /(?:^|[:/])\$[A-Z({]|^~\/|^[\w/.-]*(?:\/\*|\*\.)[\w/.-]*$/;
const BUILTINS =
  /^(?:echo|printf|test|\[\[?|:|true|false|export|readonly|local|declare|set|unset|read|cd|case|for|eval|trap)$/;
/** Commands that end with a list of names, which never contain spaces. */
const TAKES_LIST = /^(?:apt|apt-get|apk|dnf|yum|zypper|pip3?|systemctl)(?: [\w.-]+)+ \0$/;
const NAMES = /^[\w.@+-]+(?: [\w.@+-]+)+$/;
const SSH_VARIABLE = /(\bssh\s+(?:-\w+\s+(?:[^\s$-]\S*\s+)?)*)\$\{?(\w+)\}?\s/;
const HOST_NAME = /host|server|target|remote|node|peer|addr|dest|ip$|^[h\d]$/i;
const none: Hazard = () => undefined;

/** Examines a place once, for all of its values. */
export function hazardAt(hole: Hole): Hazard {
  const embedded = embeddedAt(hole, openedAt(hole.before));
  const own = !embedded
    ? inData(hole)
    : embedded.reader === 'shell'
      ? inShell(hole, embedded)
      : inProgram(hole, embedded);
  const host = afterSshVariable(hole);
  return (value, isFirst) =>
    embedded && isCronSyntax(embedded, value) ? undefined : (host(value, isFirst) ?? own(value, isFirst));
}

function inShell(hole: Hole, embedded: Embedded): Hazard {
  const { guess, text } = embedded;
  const isBare = placeOf(hole) === 'code';
  if (isBare && text.startsWith(MARK)) return none;
  if (isBare && guess)
    return (value) =>
      isMisread(embedded, value)
        ? 'a second shell may run a value as code, because its launcher follows an unknown command: put the whole inner command in double quotes'
        : undefined;
  if (guess === 'doubtful')
    return () =>
      `a value is quoted for a second shell, because an argument of an unknown command looks like a launcher. If it is a launcher, write ${AS_SCRIPT}; if not, set v=\${value} first and write "$v"`;
  const inner = holeIn(embedded);
  const nested = hazardAt(inner);
  if (!isBare && !guess) return nested;
  const isWord = placeOf(inner) === 'code';
  const words = isWord ? innermostCommand(wordsAround(inner)) : [];
  const isCommand = words[0] === MARK;
  const takesList = TAKES_LIST.test(words.join(' '));
  return (value, isFirst) => {
    if (isWord && QUOTED.test(value))
      return `a value is already quoted, and sh quotes it again for the second shell, so the program receives the quotes: remove them, or write ${AS_SCRIPT} to keep them`;
    const hasSeveralWords = isWord && isFirst && (isCommand ? /[\s;|&<>$=]/ : SEVERAL_ARGUMENTS).test(value);
    if (
      hasSeveralWords ||
      (takesList && NAMES.test(value)) ||
      (EXPANSION.test(value) && isMisread(embedded, value))
    )
      return `a value looks like shell code, but the second shell receives it as one literal word: write code as sh\`…\` and arguments as a list, or write ${AS_SCRIPT} to keep one word`;
    return nested(value, isFirst);
  };
}

function inProgram(hole: Hole, embedded: Embedded): Hazard {
  const { reader } = embedded;
  if (placeOf(hole) === 'code') return none;
  const warnings = {
    literal: undefined,
    escaped: `${reader} reads the backslashes of a value as escapes: if that is intended, pass the whole program as one value`,
    code: `${reader} may read a value as code: pass the value as an argument or a variable of ${reader}`,
  };
  return (value) => warnings[interpretation(embedded, value)];
}

function inData(hole: Hole): Hazard {
  const code = storedCode(hole);
  if (code === undefined || code.guess === 'doubtful' || code.text.trim() === MARK) return none;
  const remedy =
    code.reader === 'shell'
      ? `write the stored text as ${AS_SCRIPT}`
      : `pass the value as an argument or a variable of ${code.reader}`;
  const warning = `a value is stored in ${code.store} that is executed later, so its special characters become code: ${remedy}`;
  return (value) => (isMisread(code, value) && !isCronSyntax(code, value) ? warning : undefined);
}

/** In `ssh $X web app`, the variable may hold the host or options. This matters only if the two readings quote differently. */
function afterSshVariable(hole: Hole): Hazard {
  const name = SSH_VARIABLE.exec(hole.before)?.[2];
  if (name === undefined || HOST_NAME.test(name)) return none;
  if (new RegExp(String.raw`\bfor ${name} in|\b${name}=["']?\w`).test(hole.before)) return none;
  const readings = [hole, { ...hole, before: hole.before.replace(SSH_VARIABLE, '$1') }].map(quotingAt);
  const warning = `sh assumes that $${name} is the host of ssh, and quotes a value accordingly. If it is the host, write "$${name}"; if it holds options, name it $SSH_OPTIONS`;
  return (value) => {
    try {
      return new Set(readings.map((quoting) => quoting(value))).size > 1 ? warning : undefined;
    } catch (thrown) {
      if (thrown instanceof Unquotable) return warning;
      throw thrown;
    }
  };
}

/** Whether the reader of the code would change a value that is inserted without quoting. */
function isMisread(code: Embedded, value: string): boolean {
  if (code.reader !== 'shell') return interpretation(code, value) === 'code';
  const place = placeOf(holeIn(code));
  if (place === 'code') return /[\s!-$&-*;<>?[\\`{|~]/.test(value) && !QUOTED.test(value);
  return (place === 'single quotes' ? /'/ : place === 'a comment' ? /\n/ : /["\\$`]/).test(value);
}

/** Whether the value becomes an argument of a process. Builtins and functions start no process. */
export function isProcessArgument(hole: Hole): boolean {
  const [name = '', ...rest] = wordsAround(hole);
  const functions = [...hole.before.matchAll(/([\w-]+)\s*\(\)/g)].map(([, each]) => each);
  if (rest.join().includes(MARK) && !BUILTINS.test(name) && !functions.includes(name)) return true;
  const embedded = embeddedAt(hole, openedAt(hole.before));
  return embedded?.reader === 'shell' && isProcessArgument(holeIn(embedded));
}

function placeOf({ before }: Hole): string {
  return openedAt(before).at(-1)?.kind ?? 'code';
}

function wordsAround(hole: Hole): readonly string[] {
  const { script, document } = surroundingsOf(hole, openedAt(hole.before));
  return (document ? undefined : commandAt(script, script.indexOf(MARK))?.words) ?? [];
}
