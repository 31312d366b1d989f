// The list of explained mistakes is closed. Other mistakes get the parser's message.
import { LineCounter, parseDocument } from 'yaml';
import { inputError, type PlayError } from '../../util/errors.ts';
import { lineAt } from '../../util/text/line-at.ts';
import { type Fix, lineFixes } from './yaml-fixes.ts';
import { layoutFixes } from './yaml-layout.ts';

/** The most mistakes that are explained; people correct the first ones first. */
const MOST = 10;
/** In a large file, only so many lines before and after an error are parsed again. */
const AROUND = 1000;

/** The options with which every YAML text is parsed. */
export const YAML_OPTIONS = {
  version: '1.2',
  merge: true,
  prettyErrors: false,
  resolveKnownTags: false,
  logLevel: 'error',
  // YamlValues checks this instead: the parser compares every key of a map with every other.
  uniqueKeys: false,
} as const;

interface SyntaxError {
  readonly code: string;
  readonly message: string;
  /** Index of the line. */
  readonly index: number;
  readonly column: number;
}

/**
 * The errors of a text that isn't YAML, one for each mistake. A parser reports a mistake where it notices it, in its own terms,
 * and often many times. So the usual mistakes are tried out: the one whose correction removes the error is its cause. The
 * search continues in the corrected text.
 */
export function yamlMistakes(text: string, file: string): PlayError[] {
  const lines = text.split(/\r?\n/);
  const found: PlayError[] = [];
  while (found.length < MOST) {
    const error = firstError(lines, 0, lines.length);
    if (error === undefined) break;
    const whole = wholeFile(error, lines, file);
    const fix = whole === undefined ? causeOf(error, lines) : undefined;
    found.push(whole ?? (fix === undefined ? unexplained(error, file) : explained(fix, file)));
    if (fix === undefined) break;
    lines[fix.index] = fix.line;
  }
  return found;
}

function explained({ index, shown = index, column, what, next }: Fix, file: string): PlayError {
  return inputError(`not valid YAML: ${what}`, { where: { file, line: shown + 1, column }, next });
}

/** Mistakes that concern more than a line. */
function wholeFile({ code, message, index, column }: SyntaxError, lines: readonly string[], file: string) {
  const where = { file, line: index + 1, column };
  if (/call stack/.test(message)) return inputError(TOO_DEEP, { where });
  const conflict = lines.findIndex((line) => /^(?:<{7}|={7}|>{7})(?:\s|$)/.test(line));
  if (conflict >= 0 && conflict <= index) {
    return inputError('the file has an unresolved merge conflict', {
      where: { file, line: conflict + 1, column: 1 },
      next: 'keep one of the two versions, and remove the lines with <<<<<<<, ======= and >>>>>>>',
    });
  }
  if (code === 'TAB_AS_INDENT') {
    const count = lines.filter((line) => /^ *\t/.test(line)).length;
    return inputError('YAML must be indented with spaces; found a tab', {
      where,
      ...(count > 1 ? { why: `${count} lines of the file begin with tabs` } : {}),
      next: 'replace each tab with two spaces',
    });
  }
  if (code !== 'MULTIPLE_DOCS') return undefined;
  return inputError('the file must contain one YAML document, but a second one begins', {
    where,
    next: 'remove the line ---, or move what follows it to a separate file',
  });
}

/** The first fix that removes the error; errors after it may be mistakes of their own. */
function causeOf(error: SyntaxError, lines: readonly string[]): Fix | undefined {
  const { index } = error;
  const from = startOfBlock(lines, index - AROUND);
  const to = Math.min(lines.length, index + AROUND);
  const isCause = (fix: Fix) => {
    if (fix.line === lines[fix.index]) return false;
    const next = firstError(lines.with(fix.index, fix.line), from, to);
    if (next === undefined || next.index > index) return true;
    // An unclosed quote is noticed at the end of the file, and hides all mistakes after it.
    const isSame = next.index === index && next.column === error.column && next.code === error.code;
    return !isSame && fix.index < index && next.index > fix.index;
  };
  for (const fix of candidates(lines, index)) if (isCause(fix)) return fix;
  return undefined;
}

/** The fixes of the line with the error come before those of its neighbours. */
function* candidates(lines: readonly string[], index: number): Generator<Fix> {
  yield* lineFixes(lines, index);
  yield* layoutFixes(lines, index);
  const before = lines.findLastIndex((line, i) => i < index && /^\s*[^\s#]/.test(line));
  if (before >= 0) yield* lineFixes(lines, before);
  if (index + 1 < lines.length) yield* lineFixes(lines, index + 1);
}

/** The last line at or before the index that isn't indented. */
function startOfBlock(lines: readonly string[], index: number): number {
  for (let i = index; i > 0; i -= 1) if (/^[^\s#]/.test(lineAt(lines, i))) return i;
  return 0;
}

/** The first error in a part of the lines. */
function firstError(lines: readonly string[], from: number, to: number): SyntaxError | undefined {
  const text = lines.slice(from, to).join('\n');
  const counter = new LineCounter();
  const { errors } = parseDocument(text, { ...YAML_OPTIONS, lineCounter: counter });
  const [first] = errors.toSorted((a, b) => a.pos[0] - b.pos[0]);
  if (first === undefined) return undefined;
  const { line, col } = counter.linePos(nextWord(text, first.pos[0]));
  return { code: first.code, message: first.message, index: from + line - 1, column: Math.max(col, 1) };
}

/** The parser often points at the spaces or line breaks before the mistake. */
function nextWord(text: string, offset: number): number {
  const next = text.slice(offset).search(/[^ \r\n]/);
  return offset + Math.max(next, 0);
}

/** The parser's message without the text that it quotes, which may be secret. */
function unexplained({ message, index, column }: SyntaxError, file: string): PlayError {
  const where = { file, line: index + 1, column };
  const what = message
    .replace(/: ".*"$/s, '')
    .replace(/"(quote)$/, '$1')
    .replace(/^[A-Z]/, (c) => c.toLowerCase());
  return inputError(`not valid YAML: ${what}`, {
    where,
    next: 'check the quotes, brackets, colons and indentation of this line and of the line before it',
  });
}

/** The text of an error about nesting that exhausts the stack. */
export const TOO_DEEP = 'the YAML is nested too deeply';
