// How a value is written so that the shell reads exactly that value, wherever it stands in a script.
import { escapeQuotes } from '../text/escape-quotes.ts';
import { isAtCommandStart, MARK } from './commands.ts';
import { isCronSyntax } from './cron.ts';
import { interpretation } from './interpreters.ts';
import { isPattern, type Opened, openedAt } from './place.ts';
import { type Embedded, embeddedInDocument, embeddedInWord } from './reader.ts';

/** Writes a value for one place in a script. Throws if that can't be done safely. */
export type Quoting = (text: string) => string;

/** The code around a value. */
export interface Hole {
  readonly before: string;
  readonly after: string;
  /** Whether the value belongs to a script that was inserted into a here-document, and so to code. */
  readonly isInScript?: boolean | undefined;
}

/** No quotes protect a value in this place. The message says what to write instead. */
export class Unquotable extends Error {
  readonly place: string;

  constructor(place: string, remedy: string) {
    super(remedy);
    this.place = place;
  }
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
export function keptApart(hole: Hole): Quoting {
  const { before, after } = hole;
  const opened = openedAt(before);
  const last = opened.at(-1);
  if (last?.kind === 'backticks') return keptApart(inBackticks(last, opened.at(-2), hole));
  const embedded = last && /quotes|document/.test(last.kind) ? embeddedAt(hole, opened) : undefined;
  const nested = embedded?.reader === 'shell' ? keptApart(holeIn(embedded)) : same;
  const name = AFTER_NAME.exec(before)?.[1];
  const isPrinted = (last?.kind ?? 'code') === 'code' && /\b(?:echo|printf)\b[^;&|\n]*\s$/.test(before);
  return (text) => {
    const inner = nested(text);
    if (last && inner !== text) return writing(last, last, hole)(inner);
    // As in `port_${i}=80` and `$port_${i}`.
    const isName = (start: string) =>
      start.endsWith('_') || new RegExp(`\\b${start}(?:_|${text.replaceAll(/\W/g, '.')})=`).test(before);
    if (name !== undefined && /^\w/.test(text) && !isName(name) && !isLiteral(last)) return NOTHING + text;
    if (last?.kind === 'a here-document' && lineOf(text, hole, last) === last.delimiter)
      return last.isLiteral ? refusing(last.kind)(text) : NOTHING + text;
    return isPrinted && /^\d+$/.test(text) && /^>(?!&)/.test(after) ? `'${text}'` : text;
  };
}

/** Whether a second shell reads the hole. */
export function isEmbedded(hole: Hole): boolean {
  return embeddedAt(hole, openedAt(hole.before))?.reader === 'shell';
}

/** The quoting for a value. It is {@link asWord} itself where that is all it takes. */
export function quotingAt(hole: Hole): Quoting {
  const opened = openedAt(hole.before);
  const last = opened.at(-1);
  if (!isLiteral(last) && AFTER_BACKSLASH.test(hole.before)) return refusing('an escape');
  const substitution = opened.findLastIndex(({ kind }) => kind === 'code');
  const inner =
    last?.kind === 'backticks'
      ? backticked(last, opened.at(-2), hole)
      : directQuoting(opened.slice(substitution + 1), hole, embeddedAt(hole, opened));
  // A here-document is read line by line before anything in it is, so no quotes protect its end.
  return opened
    .filter((each) => each.kind === 'a here-document' && each !== last)
    .reduce<Quoting>((quoting, document) => (text) => withinLines(quoting(text), hole, document), inner);
}

/** @param opened what is open since the last command substitution */
function directQuoting(opened: readonly Opened[], hole: Hole, embedded: Embedded | undefined): Quoting {
  const { before } = hole;
  const last = opened.at(-1);
  const top = opened.find(({ kind }) => kind !== 'a parameter expansion');
  if (opened.some(({ kind }) => kind === 'arithmetic')) return refusing('arithmetic');
  if (top === undefined || last === undefined) {
    // Bash would read `$'`.
    const word: Quoting = AFTER_DOLLAR.test(before) ? (text) => `\`\`${asWord(text)}` : asWord;
    // In `sh -c ${code}`, the value is the script itself.
    if (embedded?.reader !== 'shell' || embedded.text.startsWith(MARK) || last) return word;
    // After an unlisted command, programs rely on one level of quotes for such a value.
    if (embedded.guess) return word;
    const nested = shellQuoting(embedded);
    return (text) => word(nested(text));
  }
  // Quotes in the pattern of an expansion count although the whole is in double quotes.
  if (isPattern(last, before)) return top.kind === 'a here-document' ? refusing(last.kind) : asWord;
  if (top.kind === 'a comment') return (text) => asWord(text.replaceAll('\n', ' '));
  if (last !== top && embedded && !embedded.guess) return refusing(last.kind);
  const nested = embedded ? embeddedQuoting(embedded) : same;
  const written = writing(last, top, hole);
  return (text) => written(nested(text));
}

/** Quotes for a second shell. An interpreter has its own quoting rules, so a value that it would read as code is rejected. */
function embeddedQuoting(embedded: Embedded): Quoting {
  const { reader, guess } = embedded;
  if (reader === 'shell') return shellQuoting(embedded);
  // A guess justifies only a warning.
  if (guess) return same;
  const refuse = refusing(
    `the program text of ${reader}`,
    `pass it as an argument or a variable of ${reader}; if it is already escaped for ${reader}, pass the whole program as one value`,
  );
  return (value) => (interpretation(embedded, value) === 'code' ? refuse(value) : value);
}

function shellQuoting(embedded: Embedded): Quoting {
  const hole = holeIn(embedded);
  const opened = openedAt(hole.before);
  if (embedded.guess && opened.at(-1)?.kind === 'a comment') return (text) => text.replaceAll('\n', ' ');
  const quoting = quotingAt(hole);
  // After a guess, needless quotes are left out: they would change the text of a file.
  const mayStay = embedded.guess && opened.length === 1 && !/\$\w*$/.test(hole.before);
  return (text) => {
    if (isCronSyntax(embedded, text)) return text;
    const [code, word] = [quoting(text), asWord(text)];
    const isProtected =
      (code === `"${word}"` && !/["\\$`]/.test(text)) || (code === `'${word}'` && !text.includes("'"));
    return mayStay && isProtected ? text : code;
  };
}

/** The hole as the reader of the embedded code sees it. */
export function holeIn({ text }: Embedded): Hole {
  const [before = '', after = ''] = text.split(MARK);
  return { before, after };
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
        : refusing(last.kind);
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

/** The code for a second shell or an interpreter that contains the hole. Undefined if the value is data. */
export function embeddedAt(hole: Hole, opened: readonly Opened[]): Embedded | undefined {
  if (opened.length === 0 && isAtCommandStart(hole.before)) return undefined;
  const { script, document } = surroundingsOf(hole, opened);
  if (document === undefined) return embeddedInWord(script);
  const embedded = embeddedInDocument(script, document.at, document.text);
  return hole.isInScript && (!embedded || embedded.guess)
    ? { reader: 'shell', text: document.text }
    : embedded;
}

/** The script of the innermost substitution around a hole, and the here-document that contains the hole, with the index of its `<<`. */
export function surroundingsOf(
  { before, after }: Hole,
  opened: readonly Opened[],
): { readonly script: string; readonly document?: { readonly at: number; readonly text: string } } {
  const substitution = opened.findLastIndex(({ kind }) => kind === 'code');
  const start = opened[substitution]?.from ?? 0;
  const script = before.slice(start) + MARK + after;
  const document = opened[substitution + 1];
  if (document?.announcedAt === undefined) return { script };
  const body = before.slice(document.from) + MARK + after;
  const lines = (document.stripsTabs ? body.replaceAll(/^\t+/gm, '') : body).split('\n');
  const end = lines.indexOf(document.delimiter ?? '');
  const written = lines.slice(0, end < 0 ? undefined : end).join('\n');
  const text = document.isLiteral ? written : unescaped(written, false);
  return { script, document: { at: document.announcedAt - start, text } };
}

/** Whether the shell expands nothing in this place. */
export function isLiteral(opened: Opened | undefined): boolean {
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
  return canStand(code, hole, document) && !isJoined ? code : refusing(document.kind)(code);
}

/** Refuses every text. */
function refusing(
  place: string,
  remedy = `set a variable before it, as in v=\${value}, and write $v there`,
): Quoting {
  return () => {
    throw new Unquotable(place, remedy);
  };
}
