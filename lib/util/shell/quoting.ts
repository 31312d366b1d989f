// How a value is written so that the shell reads exactly that value, wherever it stands in a script.
import { escapeQuotes } from '../text/escape-quotes.ts';
import { guessReader, isScriptText } from './guess.ts';
import { isPattern, type Opened, openedAt } from './place.ts';
import { isDocumentForShell, type Quoted, type Reader, readerOfText } from './reader.ts';

/** Writes a value for one place in a script. Throws if that can't be done safely. */
export type Quoting = (text: string) => string;

/** The code around a value. */
export interface Hole {
  readonly before: string;
  readonly after: string;
  /** Whether the code has the other values, so that it shows who reads a text. Otherwise they are `_`. */
  readonly isFilled?: boolean | undefined;
  /** Whether the value belongs to a script that was put into this one, and so to code. */
  readonly isInScript?: boolean | undefined;
}

/** Expands to nothing. It ends the name of a variable, and keeps a line of a here-document from being its last. */
const NOTHING = '\x24{0+}';
const AFTER_NAME = /(?<![\\$])\$([A-Za-z_]\w*)$/;
const AFTER_DOLLAR = /(?<![\\$])\$$/;
const AFTER_BACKSLASH = /(?<!\\)(?:\\\\)*\\$/;
const same: Quoting = (text) => text;

/** Whether the text needs no quotes. */
export function isPlain(text: string): boolean {
  return /^[A-Za-z0-9_@%+=:,./-]+$/.test(text);
}

/** For a place outside of quotes. */
export function asWord(text: string): string {
  return isPlain(text) ? text : `'${escapeQuotes(text)}'`;
}

/** A plain value, kept apart from the name of a variable, from a redirection and from the end of a here-document. */
export function keptApart(text: string, hole: Hole): string {
  const { before, after } = hole;
  const opened = openedAt(before);
  const last = opened.at(-1);
  if (last?.kind === 'backticks') return keptApart(text, inBackticks(last, opened.at(-2), hole));
  if (last && /quotes|document/.test(last.kind)) {
    const quoted = textOf(last, hole, false);
    const inner =
      readerOf(last, quoted, hole) === 'shell' ? keptApart(text, forShell(last, quoted, hole)) : text;
    if (inner !== text) return writing(last, last, hole)(inner);
  }
  const name = AFTER_NAME.exec(before)?.[1];
  // As in `port_${i}=80` and `$port_${i}`.
  const isName = (start: string) =>
    start.endsWith('_') || new RegExp(`\\b${start}(?:_|${text.replaceAll(/\W/g, '.')})=`).test(before);
  if (name !== undefined && /^\w/.test(text) && !isName(name) && !isLiteral(last)) return NOTHING + text;
  if (last?.kind === 'a here-document' && lineOf(text, hole, last) === last.delimiter)
    return last.isLiteral ? refusing(last.kind, before)(text) : NOTHING + text;
  const isPrinted = (last?.kind ?? 'code') === 'code' && /\b(?:echo|printf)\b[^;&|\n]*\s$/.test(before);
  return isPrinted && /^\d+$/.test(text) && /^>(?!&)/.test(after) ? `'${text}'` : text;
}

/** The quoting for a value. It is {@link asWord} itself where that is all it takes. */
export function quotingAt(hole: Hole): Quoting {
  const opened = openedAt(hole.before);
  const last = opened.at(-1);
  if (!isLiteral(last) && AFTER_BACKSLASH.test(hole.before)) return refusing('an escape', hole.before);
  const substitution = opened.findLastIndex(({ kind }) => kind === 'code');
  const inner =
    last?.kind === 'backticks'
      ? backticked(last, opened.at(-2), hole)
      : directQuoting(opened.slice(substitution + 1), hole, substitution >= 0);
  // A here-document is read line by line before anything in it is, so no quotes protect its end.
  return opened
    .filter((each) => each.kind === 'a here-document' && each !== last)
    .reduce<Quoting>((quoting, document) => (text) => withinLines(quoting(text), hole, document), inner);
}

/** @param opened what is open since the last command substitution */
function directQuoting(opened: readonly Opened[], hole: Hole, isCaptured: boolean): Quoting {
  const { before } = hole;
  const last = opened.at(-1);
  const top = opened.find(({ kind }) => kind !== 'a parameter expansion');
  if (opened.some(({ kind }) => kind === 'arithmetic')) return refusing('arithmetic', before);
  // Bash would read `$'`.
  if (top === undefined || last === undefined)
    return AFTER_DOLLAR.test(before) ? (text) => `\`\`${asWord(text)}` : asWord;
  // Quotes in the pattern of an expansion count although the whole is in double quotes.
  if (isPattern(last, before)) return top.kind === 'a here-document' ? refusing(last.kind, before) : asWord;
  if (top.kind === 'a comment') return (text) => asWord(text.replaceAll('\n', ' '));
  const quoted = textOf(top, hole, isCaptured);
  const reader = readerOf(top, quoted, hole);
  if (reader === 'unknown' || (last !== top && reader !== 'data')) return refusing(last.kind, before);
  const nested = {
    shell: () => quotingAt(forShell(top, quoted, hole)),
    program: () => refusing(top.kind, before, /[^\p{L}\p{N} _@%+=:,./-]/u),
    data: () => same,
  }[reader]();
  const written = writing(last, top, hole);
  return (text) => written(nested(text));
}

/** The hole as the shell that reads a quoted text sees it. */
function forShell(top: Opened, { content, text }: Quoted, hole: Hole): Hole {
  const before = isLiteral(top) ? content : unescaped(content, top.kind === 'double quotes');
  return { ...hole, before, after: text.slice(content.length) };
}

/** How a text is written in the innermost place, which is or is within the quotes `top`. */
function writing(last: Opened, top: Opened, hole: Hole): Quoting {
  const { before } = hole;
  const start = AFTER_DOLLAR.test(before) ? '``' : AFTER_NAME.test(before) ? NOTHING : '';
  const escaped = (text: string) => start + text.replaceAll(/["\\$`]/g, '\\$&');
  switch (last.kind) {
    case 'single quotes':
      return (text) => `'${asWord(text)}'`;
    case 'double quotes':
      return last === top ? (text) => `"${asWord(text)}"` : escaped;
    // To dash it is `$` and single quotes.
    case "$'…'":
      return (text) => (/['\\]/.test(text) || /\\\w*$/.test(before) ? `'${asWord(text)}$'` : text);
    case 'a here-document':
      if (last.isLiteral) return (text) => withinLines(text, hole, last);
      return (text) => {
        const lines = text.replaceAll(/[\\$`]/g, '\\$&').split('\n');
        return start + lines.map((line) => (canStand(text, hole, last) ? line : NOTHING + line)).join('\n');
      };
    default:
      return /^(?:\w+|[@*]):?[-=+?]/.test(before.slice(last.from))
        ? (text) => `${start}"${escaped(text).slice(start.length)}"`
        : refusing(last.kind, before);
  }
}

function backticked(last: Opened, outer: Opened | undefined, hole: Hole): Quoting {
  const inner = quotingAt(inBackticks(last, outer, hole));
  return (text) => inner(text).replaceAll(outer?.kind === 'double quotes' ? /["\\`]/g : /[\\`]/g, '\\$&');
}

/** The shell takes one level of backslashes out of their text, and reads the rest as a script. */
function inBackticks({ from }: Opened, outer: Opened | undefined, hole: Hole): Hole {
  const isQuoted = outer?.kind === 'double quotes';
  const rest = /^(?:\\.|[^`\\])*/s.exec(hole.after)?.[0] ?? '';
  return {
    ...hole,
    before: `$( ${unescaped(hole.before.slice(from), isQuoted)}`,
    after: unescaped(rest, isQuoted),
  };
}

function readerOf(top: Opened, quoted: Quoted, { before, after, isFilled, isInScript }: Hole): Reader {
  const isDocument = top.kind === 'a here-document';
  const known = isDocument ? (isDocumentForShell(quoted.before) ? 'shell' : 'unknown') : readerOfText(quoted);
  if (known === 'shell' || !isFilled) return known;
  if (isDocument && (isInScript || isScriptText(quoted))) return 'shell';
  return isInScript ? 'unknown' : guessReader(quoted, `${before}_${after}`);
}

/** The quoted text or the here-document around a hole. */
function textOf(top: Opened, { before, after, isFilled }: Hole, isCaptured: boolean): Quoted {
  const content = before.slice(top.from);
  const line =
    /(?:.*\\\n)*.*$/.exec(before.slice(0, top.lineEnd ?? top.from - (top.kind === "$'…'" ? 2 : 1)))?.[0] ??
    '';
  if (top.kind === 'a here-document') {
    const lines = after.split('\n');
    const end = lines.findIndex((each, at) => at > 0 && each.trimStart() === top.delimiter);
    const rest = isFilled ? lines.slice(0, end < 0 ? undefined : end).join('\n') : '';
    return { before: line, content, text: content + rest, after: '', isCaptured };
  }
  const rest = (top.kind === 'double quotes' ? /^(?:\\.|[^"\\])*/s : /^[^']*/).exec(after)?.[0] ?? '';
  return { before: line, content, text: content + rest, after: after.slice(rest.length + 1), isCaptured };
}

function isLiteral(opened: Opened | undefined): boolean {
  return (
    opened?.isLiteral ??
    (opened?.kind === 'single quotes' || opened?.kind === "$'…'" || opened?.kind === 'a comment')
  );
}

function unescaped(code: string, hasQuotes: boolean): string {
  return code.replaceAll(hasQuotes ? /\\(["\\$`])/g : /\\([\\$`])/g, '$1');
}

/** The lines of a here-document that have this text, as the shell compares them with the delimiter. */
function lineOf(text: string, { before, after }: Hole, { stripsTabs }: Opened): string {
  const whole = before.slice(before.lastIndexOf('\n') + 1) + text + after.split('\n', 1)[0];
  return stripsTabs ? whole.replaceAll(/^\t+/gm, '') : whole;
}

/** Whether a here-document neither ends within this text nor takes tabs out of it. */
function canStand(text: string, hole: Hole, document: Opened): boolean {
  const start = /\n\t*$/.test(hole.before) ? '\n' : '';
  const end = hole.after.startsWith('\t') ? '\t' : '';
  if (document.stripsTabs && (start + text).includes('\n\t')) return false;
  if (document.stripsTabs && text.endsWith('\n') && end) return false;
  return !lineOf(text, hole, document)
    .split('\n')
    .some((line) => isTakenFor(line, document.delimiter ?? ''));
}

/** Within `$(…)`, bash also ends at `EOF)`. Dash loses a byte of a character behind the start of the delimiter. */
function isTakenFor(line: string, delimiter: string): boolean {
  const start = /^\p{ASCII}+(?=\P{ASCII})/u.exec(line)?.[0];
  return (
    line === delimiter ||
    (line.startsWith(delimiter) && line.includes(')')) ||
    (start !== undefined && delimiter.startsWith(start))
  );
}

/** Passes code that a here-document leaves as it is. */
function withinLines(code: string, hole: Hole, document: Opened): string {
  const isJoined = !document.isLiteral && code.includes('\\\n');
  return canStand(code, hole, document) && !isJoined ? code : refusing(document.kind, hole.before)(code);
}

/** Passes a text that does not match, and refuses any other. */
function refusing(place: Opened['kind'] | 'an escape', before: string, unsafe = /^/): Quoting {
  const remedy = place.endsWith('quotes')
    ? `the text may be code. For data, set v=\${value} before it and write "$v"; for code of another shell, write \${sh\`…\`.quoted()}`
    : `set a variable before it, as in v=\${value}, and write $v there`;
  return (text) => {
    if (!unsafe.test(text)) return text;
    throw new Error(
      `a value of sh can't be quoted in ${place}, after ${JSON.stringify(before.slice(-30))}: ${remedy}`,
    );
  };
}
