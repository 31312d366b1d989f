// A definitions file as editors and shells save it. It has passwords, so no error quotes it.
import { messageOf } from '../../../../lib/index.ts';
import { parseExact } from '../erlang/large-integers.ts';

/** The text of UTF-8 or UTF-16, with or without a byte order mark. PowerShell writes both. @throws Error for other bytes */
export function decoded(bytes: Uint8Array): string {
  const [first, second] = bytes;
  const encoding =
    first === 0xff || second === 0 ? 'utf-16le' : first === 0xfe || first === 0 ? 'utf-16be' : 'utf-8';
  const text = new TextDecoder(encoding).decode(bytes);
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch {
    const line = lineOf(text, text.indexOf('\ufffd'));
    throw new Error(
      `line ${line} is not valid ${encoding.toUpperCase()}, as in a file in Latin-1: save it as UTF-8`,
    );
  }
}

/** What JSON does not allow, and what to do. Each is searched outside of strings. */
const MISTAKES: readonly (readonly [RegExp, string])[] = [
  [/^[ \t]*(?:```|~~~)/m, 'has a Markdown code fence: remove it, and the one that closes it'],
  [/\/[/*]|#/, 'has a comment: remove it'],
  [/,\s*[\]}]/, 'has a comma after the last item: remove it'],
  [/\u00a0/, 'has a no-break space (U+00A0): replace it with an ordinary one'],
  [/['\u2018\u2019\u201c\u201d]/, 'has a quote other than ": replace it'],
];

/** @throws Error with the line, and with the remedy for a usual mistake */
export function parsedJson(document: string): unknown {
  try {
    return parseExact(document);
  } catch (error) {
    if (document.trim() === '') throw new Error('it is not valid JSON: it is empty');
    const bare = document.replace(/"(?:[^"\\\n]|\\.)*"/g, '""');
    const [mistake] = MISTAKES.map(([pattern, text]) => ({ at: bare.search(pattern), text }))
      .filter(({ at }) => at >= 0)
      .sort((a, b) => a.at - b.at);
    if (mistake)
      throw new Error(`it is not valid JSON in line ${lineOf(bare, mistake.at)}, which ${mistake.text}`);
    const [, position] = /at position (\d+)/.exec(messageOf(error)) ?? [];
    throw new Error(
      `it is not valid JSON${position ? ` in line ${lineOf(document, Number(position))}` : ''}`,
    );
  }
}

function lineOf(text: string, offset: number): number {
  return text.slice(0, offset).split('\n').length;
}
