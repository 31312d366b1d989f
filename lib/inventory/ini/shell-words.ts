import { inputError } from '../../util/errors.ts';

/** A word of a line, without its quotes. */
export interface ShellWord {
  readonly text: string;
  /** Where it begins, from 0. */
  readonly column: number;
}

/**
 * Splits a line at its spaces, as Python's `shlex` and a POSIX shell do: quotes group, a backslash makes the next character
 * literal, and `#` begins a comment.
 * @throws PlayError `input`, without a place, when a quote is not closed
 */
export function shellWords(line: string): readonly ShellWord[] {
  const words: ShellWord[] = [];
  let word: { text: string; column: number } | undefined;
  let quote = '';
  for (let i = 0; i < line.length; i += 1) {
    const char = line.charAt(i);
    if (quote === '' && /[ \t\r\n#]/.test(char)) {
      if (word !== undefined) words.push(word);
      word = undefined;
      if (char === '#') return words;
      continue;
    }
    word ??= { text: '', column: i };
    if (char === quote) quote = '';
    else if (quote === '' && (char === '"' || char === "'")) quote = char;
    else if (char === '\\' && quote !== "'") {
      i += 1;
      if (i === line.length) throw inputError('nothing follows the backslash at the end of the line');
      const next = line.charAt(i);
      // In double quotes a backslash escapes only these two.
      word.text += quote === '"' && next !== '"' && next !== '\\' ? `\\${next}` : next;
    } else word.text += char;
  }
  if (quote !== '')
    throw inputError(`a quote (${quote}) is not closed`, {
      next: 'close it, or put a backslash before a quote that belongs to the value',
    });
  return word === undefined ? words : [...words, word];
}
