import { inputError } from '../../util/errors.ts';

const SPACES = /([\t-\r ]+)/;
/** After a hyphen between words, and around a dash of several hyphens. */
const HYPHENS =
  /(?<=[\p{L}_]{2}-|[\p{L}_]-[\p{L}_]-)(?=[\p{L}_]-?[\p{L}_])|(?<=[\w!"'&.,?])(?=-{2,}\w)|(?<=[\w!"'&.,?]-{2,})(?=\w)/u;

/** The lines of a paragraph, as Python's `textwrap` breaks it. */
export function wrap(paragraph: string, width: number, breaksWords: boolean, atHyphens: boolean): string[] {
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
