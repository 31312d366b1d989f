import { decodeEscapes } from '../../template/syntax/escapes.ts';

/** A name and a value from `-e name=value`. */
export interface Assignment {
  readonly name: string;
  readonly value: string;
}

/** What separates words ends only where the template that it is in ends. */
const TEMPLATE = /\{\{[\s\S]*?\}\}|\{%[\s\S]*?%\}|\{#[\s\S]*?#\}/y;

/**
 * Splits a command-line value like `a=1 b="two words" c={{ a }}` at white space outside quotes and templates. Quotes
 * stay in the words.
 * @returns `undefined` when a quote isn't closed.
 */
export function splitAssignments(text: string): string[] | undefined {
  const words: string[] = [];
  let word = '';
  let quote = '';
  for (let i = 0; i < text.length; i += 1) {
    const char = text.charAt(i);
    TEMPLATE.lastIndex = i;
    const template = quote === '' && char === '{' ? TEMPLATE.exec(text)?.[0] : undefined;
    if (template !== undefined) {
      word += template;
      i += template.length - 1;
    } else if (quote === '' && /\s/.test(char)) {
      if (word !== '') words.push(word);
      word = '';
    } else {
      word += char;
      const isEscaped = text.charAt(i - 1) === '\\';
      if (char === quote && !isEscaped) quote = '';
      else if (quote === '' && !isEscaped && /["']/.test(char)) quote = char;
    }
  }
  if (quote !== '') return undefined;
  return word === '' ? words : [...words, word];
}

/**
 * Reads `name=value` with Ansible's rules: escapes such as `\n`, `\x41` and `\\` are replaced first, also within
 * quotes; then the quotes around the value are removed.
 * @returns `undefined` for a word without a name or without `=`
 */
export function readAssignment(word: string): Assignment | undefined {
  const [, name, value] = /^([\s\S]*?[^\\])=([\s\S]*)$/.exec(decodeEscapes(unquote(word))) ?? [];
  return name === undefined || value === undefined
    ? undefined
    : { name: name.trim(), value: unquote(value.trim()) };
}

/** Removes the quotes around a whole text. */
function unquote(text: string): string {
  return (
    /^(?:"([\s\S]*)(?<!\\)"|'([\s\S]*)(?<!\\)')$/
      .exec(text)
      ?.slice(1)
      .find((inner) => inner !== undefined) ?? text
  );
}
