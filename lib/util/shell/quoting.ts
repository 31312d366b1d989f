// How a value is written so that the shell reads exactly that value, wherever it stands in a script.
import { escapeQuotes } from '../text/escape-quotes.ts';
import { type Opened, openedAt } from './place.ts';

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

const SHELL = '(?:(?:ba|da|z|k|a)?sh|su|runuser)';
const command = (pattern: string) => new RegExp(`(?:^|[\\s;&|(/])(?:${pattern})$`);
/** The text before an argument that another shell reads as code. */
const BEFORE_CODE = command(
  `(?:${SHELL}|flock|sg)\\s(?:[^;&|]*\\s)?(?:-[a-z]*c\\s+|--command[=\\s])|(?:eval|trap)\\s+|ssh\\s[^;&|]*\\s`,
);
/** A line that gives its here-document to another shell. */
const READS_CODE = command(`(?:${SHELL}|ssh)\\s[^;&|]*<<.*`);
const PIPES_CODE = new RegExp(`\\|\\s*(?:sudo\\s[^;&|]*)?(?:${SHELL}|ssh|at|crontab)(?:[\\s;)]|$)`);

/** The quoting for a value between two pieces of code. It is {@link asWord} itself where that is all it takes. */
export function quotingBetween(before: string, after = ''): Quoting {
  const opened = openedAt(before);
  const substitution = opened.findLastIndex(({ kind }) => kind === 'code' || kind === 'backticks');
  const inner = directQuoting(opened.slice(substitution + 1), before, after);
  // These end or change their content by characters that no quotes protect.
  const outer = opened.slice(0, substitution + 1).flatMap(({ kind }) => {
    if (kind === 'backticks') return [refusing(kind, before, /[\\`]/)];
    return kind === 'a here-document' ? [refusing(kind, before, /\n/)] : [];
  });
  return outer.length === 0 ? inner : (text) => inner(outer.reduce((same, check) => check(same), text));
}

/** @param opened what is open since the last command substitution */
function directQuoting(opened: readonly Opened[], before: string, after: string): Quoting {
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
      const isCode =
        /\s/.test(content) && (BEFORE_CODE.test(line) || PIPES_CODE.test(/.*/.exec(after)?.[0] ?? ''));
      const code = mark === '"' ? content.replace(/\\(["\\$`])/g, '$1') : content;
      const nested = isCode ? quotingBetween(code) : (text: string) => text;
      return (text) => `${mark}${asWord(nested(text))}${mark}`;
    }
    case 'a here-document': {
      if (!READS_CODE.test(line) && !PIPES_CODE.test(line)) return refusing(top.kind, before);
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
  return (text) => {
    if (!unsafe.test(text)) return text;
    throw new Error(
      `a value of sh can't be quoted in ${place}, after ${JSON.stringify(before.slice(-30))}: set a variable before it, as in v=\${value}, and write $v there`,
    );
  };
}
