import { stripVTControlCharacters } from 'node:util';
import type { RunEvent } from '../../model/results/events.ts';

export { plural } from '../../util/text/plural.ts';
export { duration, elapsed } from './numbers.ts';

/** Control characters other than newline and tab. */
const CONTROL = /[^\P{Cc}\n\t]/gu;

/** The most characters of a line that is shown in full. */
const MAX_LINE = 2000;

/** Removes escape sequences and control characters from a host's text, so that it can't control the terminal. */
export function clean(text: string): string {
  return stripVTControlCharacters(text).replaceAll('\r\n', '\n').replaceAll(CONTROL, '');
}

/** {@link clean}, with line breaks replaced, so that the result is one line. */
export function oneLine(text: string): string {
  return clean(text)
    .trim()
    .replaceAll(/\s*\n\s*/g, ' ⏎ ');
}

/** A line of output as a terminal would show it at the end: of a progress bar redrawn with `\r`, the last state. */
export function outputLine(line: string): string {
  const drawn = line.split('\r').filter((part) => part.trim() !== '');
  return untab(clean(drawn.at(-1) ?? '')).trimEnd();
}

/** Replaces tabs with spaces, for lines that must fit a width. */
export function untab(text: string): string {
  return text.replaceAll('\t', '    ');
}

/** Cuts a text to `width` characters, with an ellipsis at the end. */
export function shorten(text: string, width: number): string {
  return text.length <= width ? text : `${text.slice(0, Math.max(0, width - 1)).trimEnd()}…`;
}

/** Leaves out the middle of a line that would fill the screen. */
export function withoutBulk(line: string): string {
  if (line.length <= MAX_LINE) return line;
  const kept = MAX_LINE / 4;
  return `${line.slice(0, kept)} … (${line.length - 2 * kept} more characters in --output json) … ${line.slice(-kept)}`;
}

export function indent(text: string, by: number): string {
  return text.replaceAll(/^(?=.)/gm, ' '.repeat(by));
}

type Warning = Extract<RunEvent, { type: 'warning' }>;

/** A warning with its host and its code. The journals of early releases have no codes. */
export function warningText({ host, text, code }: Warning, separator = ': '): string {
  return `${host ? host + separator : ''}${oneLine(text)}${code ? ` [${code}]` : ''}`;
}
