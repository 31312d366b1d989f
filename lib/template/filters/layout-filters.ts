import { inputError } from '../../util/errors.ts';
import { counted, joinTexts, lettersOf, reserve } from '../budget.ts';
import type { Operation } from '../operations.ts';
import { isTrue, numberOf, text } from '../values.ts';
import { splitLines } from './text-filters.ts';

const SPACES = /([\t-\r ]+)/;
/** After a hyphen between words, and around a dash of several hyphens. */
const HYPHENS =
  /(?<=[\p{L}_]{2}-|[\p{L}_]-[\p{L}_]-)(?=[\p{L}_]-?[\p{L}_])|(?<=[\w!"'&.,?])(?=-{2,}\w)|(?<=[\w!"'&.,?]-{2,})(?=\w)/u;

/** Filters for the layout of texts, by name. */
export const layoutFilters: Readonly<Record<string, Operation>> = {
  indent: [
    'width first blank',
    (value, width = 4, isFirst = false, isBlank = false) =>
      indent(
        text(value),
        typeof width === 'string' ? width : ' '.repeat(numberOf(width)),
        isTrue(isFirst),
        isTrue(isBlank),
      ),
  ],
  center: ['width', (value, width = 80) => center(text(value), numberOf(width))],
  truncate: [
    'length killwords end leeway',
    (value, length = 255, isHard = false, end = '...', leeway = 5) =>
      truncate(text(value), numberOf(length), {
        isHard: isTrue(isHard),
        end: text(end),
        leeway: numberOf(leeway),
      }),
  ],
  wordwrap: [
    'width break_long_words wrapstring break_on_hyphens',
    (value, width = 79, breaksWords = true, lineEnd = null, atHyphens = true) => {
      const join = (lines: readonly string[]) => counted(joinTexts(lines, text(lineEnd ?? '\n')));
      const wrapped = (line: string) => wrap(line, numberOf(width), isTrue(breaksWords), isTrue(atHyphens));
      return join(splitLines(text(value)).map((line) => join(wrapped(line))));
    },
  ],
  wordcount: ['', (value) => (text(value).match(/[\p{L}\p{N}_]+/gu) ?? []).length],
  comment: [
    'style decoration beginning end prefix postfix prefix_count postfix_count newline',
    (value, style = 'plain', ...others) => comment(text(value), text(style), others),
  ],
};

function indent(value: string, by: string, isFirst: boolean, isBlank: boolean): string {
  const lines = splitLines(`${value}\n`);
  reserve(lines.length * by.length);
  return lines.map((line, i) => ((i === 0 ? isFirst : isBlank || line !== '') ? by + line : line)).join('\n');
}

export function center(value: string, width: number, fill = ' '): string {
  reserve(width * fill.length);
  const missing = Math.max(0, width - lettersOf(value).length);
  // As in Python, the space that is left over is on the left if the width is odd.
  const left = Math.floor(missing / 2) + (missing & width & 1);
  return fill.repeat(left) + value + fill.repeat(missing - left);
}

function truncate(
  value: string,
  length: number,
  { isHard, end, leeway }: { readonly isHard: boolean; readonly end: string; readonly leeway: number },
): string {
  const letters = lettersOf(value);
  if (letters.length <= length + leeway) return value;
  if (length < end.length) throw inputError(`"truncate" needs a length of at least ${end.length}`);
  const kept = letters.slice(0, length - end.length).join('');
  return (isHard ? kept : kept.replace(/ [^ ]*$/, '')) + end;
}

/** What is before each line of a comment, and around all lines. */
const STYLES: Readonly<
  Record<string, { readonly decoration: string; readonly around?: readonly [string, string] }>
> = {
  plain: { decoration: '# ' },
  erlang: { decoration: '% ' },
  c: { decoration: '// ' },
  cblock: { decoration: ' * ', around: ['/*', ' */'] },
  xml: { decoration: ' - ', around: ['<!--', '-->'] },
};

function comment(value: string, name: string, given: readonly unknown[]): string {
  const style = Object.hasOwn(STYLES, name) ? STYLES[name] : undefined;
  if (style === undefined)
    throw inputError(`"comment" has no style "${name}"`, { next: `use ${Object.keys(STYLES).join(', ')}` });
  const option = (index: number, otherwise: string | number) => text(given[index] ?? otherwise);
  const decoration = option(0, style.decoration);
  const [first, last] = style.around ?? ['', ''];
  const [beginning, end] = [option(1, first), option(2, last)];
  const edge = (given[0] === undefined ? style.decoration : decoration).trimEnd();
  const [prefix, postfix] = [option(3, edge), option(4, edge)];
  const newline = option(7, '\n');
  reserve(value.split(newline).length * decoration.length);
  const lines = (decoration + value.replaceAll(newline, newline + decoration)).replaceAll(
    decoration + newline,
    decoration.trimEnd() + newline,
  );
  return joinTexts(
    [
      beginning && beginning + newline,
      (prefix && (prefix === newline ? newline : prefix + newline)).repeat(Number(option(5, 1))),
      lines,
      (newline + postfix).repeat(Number(option(6, 1))),
      end && newline + end,
    ],
    '',
  );
}

/** The lines of a paragraph, as Python's `textwrap` breaks it. */
function wrap(paragraph: string, width: number, breaksWords: boolean, atHyphens: boolean): string[] {
  if (width < 1) throw inputError('"wordwrap" needs a width greater than 0');
  const words = paragraph.split(SPACES).flatMap((word) => (atHyphens ? word.split(HYPHENS) : word));
  const left = words.filter(Boolean).reverse();
  const lines: string[] = [];
  while (left.length > 0) {
    if (lines.length > 0 && left.at(-1)?.trim() === '') left.pop();
    const line: string[] = [];
    let room = width;
    let word = left.pop();
    for (; word !== undefined && word.length <= room; word = left.pop()) {
      line.push(word);
      room -= word.length;
    }
    if (word !== undefined && word.length > width && (breaksWords || line.length === 0)) {
      const fitting = breaksWords ? word.slice(0, room) : word;
      const head = (breaksWords && atHyphens && /^-*[^-].*-/.exec(fitting)?.[0]) || fitting;
      line.push(head);
      word = word.slice(head.length);
    }
    if (word) left.push(word);
    if (line.at(-1)?.trim() === '') line.pop();
    if (line.length > 0) lines.push(line.join(''));
  }
  return lines;
}
