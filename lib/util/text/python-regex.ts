import { inputError, messageOf, type PlayError } from '../errors.ts';

/** A regular expression for JavaScript. */
export interface Translated {
  readonly source: string;
  readonly flags: string;
}

const WORD = '\\p{L}\\p{N}_';
const BOUNDARY = `(?:(?<=[${WORD}])(?![${WORD}])|(?<![${WORD}])(?=[${WORD}]))`;
const START = String.raw`(?<![\s\S])`;
const END = String.raw`(?![\s\S])`;

/**
 * Translates a regular expression from Python's syntax. What JavaScript can't express is refused.
 * @param given flags, in addition to those at the start of the expression: `i`, `m`, `s`, `x`
 * @param shown the expression as the user wrote it, for errors; it may have characters before the expression
 * @throws PlayError `input` with the construct and its position
 */
export function translateRegex(regex: string, given = '', shown = regex): Translated {
  const [, own = '', body = ''] = /^(?:\(\?([aimsux]+)\))?(.*)$/s.exec(regex) ?? [];
  const all = given + own;
  const flags = [...'ims'].filter((flag) => all.includes(flag)).join('');
  const context = { isMultiline: all.includes('m'), isVerbose: all.includes('x') };
  let source = '';
  let inSet = false;
  for (let at = 0; at < body.length;) {
    const rest = body.slice(at);
    const position = shown.length - rest.length + 1;
    const refuse: Refuse = (construct, next) =>
      inputError(`"${construct}" in the pattern "${shown}" is not supported`, {
        why: `it is character ${position} of the pattern`,
        next,
      });
    const [found, replacement = found] = inSet ? inSetToken(rest, refuse) : token(rest, refuse, context);
    if (inSet ? found === ']' : found.startsWith('[')) inSet = !inSet;
    source += replacement;
    at += found.length;
  }
  return { source, flags: `${flags}u` };
}

/**
 * For patterns that are JavaScript's, as those of tasks: translates only what JavaScript would refuse or take for letters, which
 * is `(?i)`, `(?P<name>`, `\A` and `\Z`.
 * @param anchors the code for `^` and `$`
 */
export function withPythonForms(given: string | RegExp, anchors: Tokens = {}): Translated {
  const { source, flags } = typeof given === 'string' ? withGroupsAndFlags(given) : given;
  return { source: replaced(source, { ...anchors, '\\A': '^', '\\Z': '$' }), flags };
}

type Tokens = Readonly<Record<string, string>>;

function withGroupsAndFlags(text: string): RegExp {
  const [, flags, source = ''] = /^(?:\(\?([ims]+)\))?(.*)$/s.exec(text) ?? [];
  return new RegExp(replaced(source, { '(?P<': '(?<' }), flags);
}

function replaced(source: string, tokens: Tokens): string {
  return source.replace(/\\.|\[(?:\\.|[^\]\\])*\]|\(\?P<|[$^]/g, (token) => tokens[token] ?? token);
}

/** A RegExp from a translated expression. @throws PlayError `input` if it is malformed */
export function compile({ source, flags }: Translated, shown: string): RegExp {
  try {
    const regex = new RegExp(source, flags);
    // One that is too large fails only when it is first used, for Latin-1 and for other texts separately.
    for (const text of source.length > 1000 ? ['a', '…'] : []) text.search(regex);
    return regex;
  } catch (error) {
    throw inputError(`"${shown}" is not a regular expression`, {
      why: messageOf(error),
    });
  }
}

type Refuse = (construct: string, next: string) => PlayError;
/** The source of a token, and its translation; without one it is kept. */
type Token = readonly [found: string, translated?: string];

interface Context {
  readonly isMultiline: boolean;
  readonly isVerbose: boolean;
}

function token(rest: string, refuse: Refuse, { isMultiline, isVerbose }: Context): Token {
  const ignored = /^\(\?#[^)]*\)/.exec(rest) ?? (isVerbose ? /^(?:\s+|#.*)/.exec(rest) : null);
  if (ignored) return [ignored[0], ''];
  if (rest.startsWith('\\')) return translateEscape(rest, ESCAPES, /[sSfnrtvxu\d]/, refuse);
  // Without the flag m, Python's $ also matches before a line break at the end.
  if (rest.startsWith('$') && !isMultiline) return ['$', `(?=\\n?${END})`];
  // In Python a ] directly after the opening bracket is a literal.
  const set = /^\[(\^?)(\]?)/.exec(rest);
  if (set) return [set[0], `[${set[1]}${set[2] ? '\\]' : ''}`];
  if (rest.startsWith('(?P<')) return ['(?P<', '(?<'];
  const backreference = /^\(\?P=(\w+)\)/.exec(rest);
  if (backreference) return [backreference[0], `\\k<${backreference[1]}>`];
  const times = /^\{(\d*)(,?)(\d*)\}/.exec(rest);
  if (times && times[0] !== '{}') return [times[0], `{${times[1] || 0}${times[2]}${times[3]}}`];
  // Other braces and brackets are literals.
  if (/^[{}\]]/.test(rest)) return [rest.charAt(0), `\\${rest.charAt(0)}`];
  const unsupported = /^\(\?(?:\(|>|P[>(]|[a-zA-Z]*[xLX][a-zA-Z]*[):]|[a-zA-Z]+\))/.exec(rest)?.[0];
  if (unsupported) {
    throw refuse(
      unsupported,
      'rewrite the pattern without it; flags i, m, s and x are allowed at the very start, as in (?i)web',
    );
  }
  return [firstCharacter(rest)];
}

/** Escapes that mean something else in JavaScript, outside sets. */
const ESCAPES: Readonly<Record<string, string>> = {
  A: START,
  Z: END,
  z: END,
  b: BOUNDARY,
  B: `(?!${BOUNDARY})`,
  d: '\\p{Nd}',
  D: '\\P{Nd}',
  w: `[${WORD}]`,
  W: `[^${WORD}]`,
  a: '\\x07',
};
const IN_SET: Readonly<Record<string, string>> = { d: '\\p{Nd}', D: '\\P{Nd}', w: WORD, a: '\\x07' };

function inSetToken(rest: string, refuse: Refuse): Token {
  const posix = /^\[:\^?\w+:\]/.exec(rest)?.[0];
  if (posix) throw refuse(posix, 'write the characters, as in [a-z0-9]');
  return rest.startsWith('\\')
    ? translateEscape(rest, IN_SET, /[sSbfnrtvxu\d]/, refuse)
    : [firstCharacter(rest)];
}

function translateEscape(
  rest: string,
  translated: Readonly<Record<string, string>>,
  same: RegExp,
  refuse: Refuse,
): Token {
  const char = firstCharacter(rest.slice(1));
  const found = `\\${char}`;
  const known = Object.hasOwn(translated, char) ? translated[char] : undefined;
  if (known !== undefined) return [found, known];
  if (!/^[A-Za-z\d]$/.test(char))
    return [found, /^[\\^$.*+?()[\]{}|/-]$/.test(char) ? dashed(char, same) : char];
  if (!same.test(char)) throw refuse(found, 'write the characters that it matches');
  return [found];
}

/** Outside sets, JavaScript doesn't accept `\-`. */
function dashed(char: string, same: RegExp): string {
  return char === '-' && !same.test('b') ? char : `\\${char}`;
}

function firstCharacter(text: string): string {
  return String.fromCodePoint(text.codePointAt(0) ?? 0);
}
