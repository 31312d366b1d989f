/**
 * Splits a text into words like a shell: at spaces, except in quotes or after a backslash.
 * With `comments`, a word that begins with `#` ends the text, as in an ssh_config file.
 * @throws Error with one sentence when a quote is not closed
 */
export function splitWords(text: string, comments = false): string[] {
  const words: string[] = [];
  const pieces = /\s+|'([^']*)'|"((?:[^"\\]|\\.)*)"|\\(.)|([^\s'"\\]+)|(.)/gs;
  let word: string | undefined;
  for (const [piece, single, double, escaped, plain, unclosed] of text.matchAll(pieces)) {
    if (comments && word === undefined && plain?.startsWith('#')) break;
    if (unclosed !== undefined) throw new Error(`a quote is not closed in the ssh options: ${text}`);
    const part = single ?? double?.replace(/\\(["\\$`])/g, '$1') ?? escaped ?? plain;
    if (part !== undefined) word = (word ?? '') + part;
    else if (piece.trim() === '' && word !== undefined) {
      words.push(word);
      word = undefined;
    }
  }
  return word === undefined ? words : [...words, word];
}
