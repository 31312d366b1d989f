import { withPythonForms } from '../../util/text/python-regex.ts';

/** One edit of a text's lines. Patterns are searched in each line, without its line ending. */
export interface Edit {
  /** The wanted line; undefined to remove lines only by `match`. */
  readonly line?: string | undefined;
  readonly match?: RegExp | undefined;
  readonly insertAfter?: RegExp | undefined;
  readonly insertBefore?: RegExp | 'top' | undefined;
  /** Of the lines that match a pattern, the first one counts instead of the last. */
  readonly firstMatch?: boolean | undefined;
}

/**
 * Returns the text with the wanted line. It replaces the last line that matches `match`. If none does and no line is
 * equal already, it is inserted after (or before) the last line that matches, or at the end.
 */
export function withLine(text: string, edit: Edit & { readonly line: string }): string {
  const texts = linesOf(text);
  const place = edit.match ? indexOf(texts, edit.match, edit) : -1;
  // An empty line needs an ending to exist.
  if (place >= 0 && edit.line === '' && place === countLineBreaks(text)) return spliced(text, place, 1, ['']);
  if (place >= 0) return mapLines(text, (each, index) => (index === place ? edit.line : each));
  if (texts.includes(edit.line)) return text;
  return spliced(text, insertionPoint(texts, edit), 0, [edit.line]);
}

/** Returns the text without the lines that match or are equal. */
export function withoutLine(text: string, { line, match }: Edit): string {
  return mapLines(text, (each) => (each === line || match?.test(each) ? undefined : each));
}

/** The lines of a text, without their endings. */
export function linesOf(text: string): readonly string[] {
  const all = text.split(text.includes('\r') ? /\r?\n/ : '\n');
  if (all.at(-1) === '') all.pop();
  return all;
}

export function countLineBreaks(text: string): number {
  let count = 0;
  for (let at = text.indexOf('\n'); at >= 0; at = text.indexOf('\n', at + 1)) count += 1;
  return count;
}

/** Returns the text with other lines in place of `count` lines from the index `at`. */
export function spliced(text: string, at: number, count: number, added: readonly string[]): string {
  const end = usualEnd(text);
  const start = lineStart(text, at);
  const above = text.slice(0, start);
  const inserted = added.map((line) => line + end).join('');
  return (
    above +
    (above === '' || above.endsWith('\n') ? '' : end) +
    inserted +
    text.slice(lineStart(text, count, start))
  );
}

/** The offset after this many lines, or the end of the text. */
function lineStart(text: string, count: number, from = 0): number {
  let offset = from;
  for (let left = count; left > 0 && offset < text.length; left -= 1)
    offset = text.indexOf('\n', offset) + 1 || text.length;
  return offset;
}

/** Returns the text with each line changed, or removed for undefined. Each line keeps its ending, because a file may mix them. */
export function mapLines(text: string, change: (line: string, index: number) => string | undefined): string {
  const rows = (text.match(/[^\n]*\n|[^\n]+/g) ?? []).map((row, index) => {
    const end = /\r?\n$/.exec(row)?.[0] ?? '';
    const line = change(row.slice(0, row.length - end.length), index);
    return line === undefined ? '' : line + end;
  });
  return rows.join('');
}

/** Returns the text with `line` in place of the first line that it stands for, or at the end, and without the others. */
export function withOnly(text: string, isSame: (line: string) => boolean, line: string | undefined): string {
  const all = linesOf(text);
  const first = all.findIndex(isSame);
  if (first < 0 && line !== undefined) return spliced(text, all.length, 0, [line]);
  return mapLines(text, (each, index) => (index === first ? line : isSame(each) ? undefined : each));
}

/** The ending of a new line: the one that most lines have. */
function usualEnd(text: string): string {
  const windows = text.split('\r\n').length - 1;
  return windows > 0 && 2 * windows > text.split('\n').length - 1 ? '\r\n' : '\n';
}

/** The index that a new line gets. */
export function insertionPoint(rows: readonly string[], edit: Edit): number {
  const { insertAfter, insertBefore } = edit;
  if (insertBefore === 'top') return 0;
  const before = insertBefore ? indexOf(rows, insertBefore, edit) : -1;
  if (before >= 0) return before;
  const after = insertAfter ? indexOf(rows, insertAfter, edit) : -1;
  return after >= 0 ? after + 1 : rows.length;
}

function indexOf(rows: readonly string[], pattern: RegExp, { firstMatch }: Edit): number {
  return rows[firstMatch ? 'findIndex' : 'findLastIndex']((row) => pattern.test(row));
}

/** `line` with the groups of the line that matches, in place of `\1` and `\g<name>`; undefined if none matches. */
export function expanded(text: string, edit: Edit, match: RegExp): string | undefined {
  const rows = linesOf(text);
  const row = rows[indexOf(rows, match, edit)];
  const found = row !== undefined && match.exec(row);
  return found ? withGroups(edit.line ?? '', found, match) : undefined;
}

/** `line` with the groups of one match. */
export function withGroups(line: string, found: RegExpMatchArray, match: RegExp | string): string {
  const groups = new Map([...Object.entries([...found]), ...Object.entries(found.groups ?? {})]);
  return line.replace(/\\(?:[\\t]|(\d\d?)|g<(\w+)>)/g, (token, number?: string, name?: string) => {
    const key = number ?? name;
    if (key === undefined) return token === '\\t' ? '\t' : '\\';
    if (!groups.has(key)) throw new Error(`${match} has no group ${key}: before a digit, write \\g<1>`);
    return groups.get(key) ?? '';
  });
}

/** A user's pattern, for searches in single lines. */
export function pattern(given: string | RegExp | undefined): RegExp | undefined {
  if (given === undefined) return undefined;
  const { source, flags } = withPythonForms(given);
  // Never global or sticky: those patterns keep their last position.
  return new RegExp(source, flags.replace(/[gy]/g, ''));
}

/** The arguments `insertAfter` and `insertBefore` as an edit. `BOF` is Ansible's word for `top`. */
export function placeOf(after: string | RegExp | undefined, before: string | RegExp | undefined): Edit {
  return {
    insertAfter: pattern(after),
    insertBefore: before === 'top' || before === 'BOF' ? 'top' : pattern(before),
  };
}
