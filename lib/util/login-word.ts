import { quote } from './sh.ts';

/**
 * Quotes a script as one word for any login shell: csh ends a quoted string at a newline and expands `!` in it, fish
 * interprets backslashes. Not for secrets: the word is a command-line argument.
 */
export function loginWord(code: string): string {
  if (!/['\\!\n]/.test(code)) return quote(code);
  const base64 = Buffer.from(code).toString('base64');
  return `'eval "$(printf %s ${base64} | base64 -d || echo exit 127)"'`;
}
