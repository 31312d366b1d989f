// How a value is written so that the shell reads exactly that value, wherever it stands in a script.
import { escapeQuotes } from '../text/escape-quotes.ts';
import { type Opened, openedAt } from './place.ts';
import { isDocumentForShell, readerOfText } from './reader.ts';

/** Writes a value for one place in a script. Throws if that can't be done safely. */
export type Quoting = (text: string) => string;

/** Whether the text means itself in every place of a script. */
export function isPlain(text: string): boolean {
  return /^[A-Za-z0-9_@%+=:,./-]+$/.test(text);
}

/** For a place outside of quotes. */
export function asWord(text: string): string {
  return isPlain(text) ? text : `'${escapeQuotes(text)}'`;
}

/** The quoting for a value between two pieces of code. It is {@link asWord} itself where that is all it takes. */
export function quotingBetween(before: string, after = ''): Quoting {
  const opened = openedAt(before);
  const substitution = opened.findLastIndex(({ kind }) => kind === 'code' || kind === 'backticks');
  const inner = directQuoting(opened.slice(substitution + 1), before, after, substitution >= 0);
  // These end or change their content by characters that no quotes protect.
  const outer = opened.slice(0, substitution + 1).flatMap(({ kind }) => {
    if (kind === 'backticks') return [refusing(kind, before, /[\\`]/)];
    return kind === 'a here-document' ? [refusing(kind, before, /\n/)] : [];
  });
  return outer.length === 0 ? inner : (text) => inner(outer.reduce((same, check) => check(same), text));
}

/** @param opened what is open since the last command substitution */
function directQuoting(
  opened: readonly Opened[],
  before: string,
  after: string,
  isCaptured: boolean,
): Quoting {
  const last = opened.at(-1);
  const isPattern = last?.kind === 'a parameter expansion' && /^\w+[#%]/.test(before.slice(last.from));
  const [top, ...inside] = opened.filter(({ kind }, at) => at > 0 || kind !== 'a parameter expansion');
  // Quotes in the pattern of an expansion count although the whole is in double quotes.
  if (top === undefined || (isPattern && top.kind === 'double quotes')) return asWord;
  if (inside.length > 0) return refusing(inside[0]?.kind ?? top.kind, before);
  const content = before.slice(top.from);
  const line = /(?:.*\\\n)*.*$/.exec(before.slice(0, top.from - 1))?.[0] ?? '';
  switch (top.kind) {
    case 'single quotes':
    case 'double quotes': {
      const mark = top.kind === 'single quotes' ? "'" : '"';
      const rest = (mark === '"' ? /^(?:\\.|[^"\\])*/s : /^[^']*/).exec(after)?.[0] ?? '';
      const reader = readerOfText({
        before: line,
        text: content + rest,
        after: after.slice(rest.length + 1),
        isCaptured,
      });
      if (reader === 'unknown') return refusing(top.kind, before);
      const code = mark === '"' ? content.replace(/\\(["\\$`])/g, '$1') : content;
      const nested = reader === 'shell' ? quotingBetween(code, rest) : (text: string) => text;
      return (text) => `${mark}${asWord(nested(text))}${mark}`;
    }
    case 'a here-document': {
      if (!isDocumentForShell(line)) return refusing(top.kind, before);
      const nested = quotingBetween(top.isLiteral ? content : content.replace(/\\([\\$`])/g, '$1'));
      const oneLine = refusing(top.kind, before, /\n/);
      return (text) => nested(oneLine(text)).replace(/[\\$`]/g, top.isLiteral ? '$&' : '\\$&');
    }
    case 'a comment':
      return (text) => asWord(text.replaceAll('\n', ' '));
    default:
      return refusing(top.kind, before);
  }
}

/** Passes a text that does not match, and refuses any other. */
function refusing(place: Opened['kind'], before: string, unsafe = /^/): Quoting {
  const remedy = place.endsWith('quotes')
    ? `close the quotes before it; for code that another shell reads, write \${sh\`…\`.quoted()}`
    : `set a variable before it, as in v=\${value}, and write $v there`;
  return (text) => {
    if (!unsafe.test(text)) return text;
    throw new Error(
      `a value of sh can't be quoted in ${place}, after ${JSON.stringify(before.slice(-30))}: ${remedy}`,
    );
  };
}
