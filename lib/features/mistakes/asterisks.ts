// Tells the mask of a secret from asterisks that somebody has written, such as a banner.
import { MASK } from '../../util/secrets/conversions.ts';

/** Adjacent asterisks, with the text on each side up to the end of the nearest word. */
export interface Asterisks {
  readonly before: string;
  readonly length: number;
  readonly after: string;
}

const CONTEXT = 20;
/** Where literal text ends in code, YAML and Jinja: at an escape, a quote, a placeholder or the end of a line. */
const BOUNDARY = /\\(?:u\w{4}|x\w{2}|.)|['"`]|\$?\{|\}|\r?\n[ \t]*/;

/** The sequences of three or more asterisks in a source file or a value. */
export function writtenAsterisks(source: string): readonly Asterisks[] {
  return source.includes(MASK) ? source.split(BOUNDARY).flatMap(asterisksIn) : [];
}

/**
 * Whether a text has asterisks that masks can make up, and that are not written anywhere with the same text around them.
 * @param maxMasks how many adjacent masks are possible
 */
export function hasMask(text: string, written: readonly Asterisks[], maxMasks: number): boolean {
  return asterisksIn(text).some(
    ({ before, length, after }) =>
      length % MASK.length === 0 &&
      length <= maxMasks * MASK.length &&
      !written.some(
        (own) => own.length === length && before.endsWith(own.before) && after.startsWith(own.after),
      ),
  );
}

function asterisksIn(text: string): readonly Asterisks[] {
  return [...text.matchAll(/\*{3,}/g)].map(({ 0: { length }, index }) => ({
    before: /\w*\W*$/.exec(text.slice(Math.max(0, index - CONTEXT), index))?.[0] ?? '',
    length,
    after: /^\W*\w*/.exec(text.slice(index + length, index + length + CONTEXT))?.[0] ?? '',
  }));
}
