/** One-letter escapes of Python's strings. */
const LETTERS: Readonly<Record<string, string>> = {
  a: '\x07',
  b: '\b',
  f: '\f',
  n: '\n',
  r: '\r',
  t: '\t',
  v: '\v',
};

/** Replaces Python's escapes, such as `\n`, `\x41` and `\u00e9`. Unknown ones stay. */
export function decodeEscapes(text: string): string {
  return text.replace(
    /\\(?:U([\da-fA-F]{8})|u([\da-fA-F]{4})|x([\da-fA-F]{2})|([\\'"abfnrtv]))/g,
    (found, long?: string, short?: string, byte?: string, letter?: string) => {
      if (letter !== undefined) return LETTERS[letter] ?? letter;
      const code = Number.parseInt(long ?? short ?? byte ?? '', 16);
      return code > 0x10ffff ? found : String.fromCodePoint(code);
    },
  );
}

/** The value of a string in a template or in Python. It also has octal escapes, a backslash joins two lines, and unknown escapes stay. */
export function decodeString(text: string): string {
  return text.replace(/\\(?:([0-7]{1,3})|[xuU][\da-fA-F]+|[\s\S])/g, (found, octal?: string) => {
    if (octal !== undefined) return String.fromCodePoint(Number.parseInt(octal, 8));
    return found === '\\\n' ? '' : decodeEscapes(found);
  });
}
