// Finds a credential in a text after code has escaped or cut it, so that none of its known spellings matches.

/** The shortest part that counts. It must have mixed characters, unless it is as long as few words are. */
const [SHORTEST, LONG] = [8, 12];
const WORDS = /^\W*(?:[A-Z]?[a-z\s._/-]*|[A-Z_]*|[\d.:-]*)\W*$/;
/** Documents, paths and addresses, whose parts also occur elsewhere. */
const NO_CREDENTIAL = /\n|^[{[]"|^\/[a-z]+\/|^[a-z\d.@-]+\.[a-z]+(?::\d+)?$|^[\d.:/]+$|:\/\//;

export class Fragments {
  /** By a part of the shortest length: the rest of each credential from that part on. */
  readonly #rests = new Map<string, string[]>();
  /** The first two characters of these parts. Most positions of a text need only this test. */
  readonly #starts = new Uint8Array(0x4000);
  /** For credentials with characters that code may escape. */
  readonly #escaped: RegExp[] = [];
  readonly #known = new Set<string>();

  add(given: string): void {
    const value =
      /:\/\/[^\s:/@]*:([^\s@]+)@/.exec(given)?.[1] ?? given.replace(/^[A-Za-z_]{4,}=(?=.{8})/, '');
    if (value.length < SHORTEST || value.length > 256 || this.#known.has(value) || NO_CREDENTIAL.test(value))
      return;
    this.#known.add(value);
    for (let at = 0; at <= value.length - SHORTEST; at += 1) {
      const part = value.slice(at, at + SHORTEST);
      this.#rests.set(part, [...(this.#rests.get(part) ?? []), value.slice(at)]);
      this.#starts[((part.charCodeAt(0) << 7) ^ part.charCodeAt(1)) & 0x3fff] = 1;
    }
    if (/\w\W+\w/.test(value) && value.replaceAll(/\W/g, '').length >= 6)
      this.#escaped.push(escapedPattern(value));
  }

  /** The text with `***` for each escaped credential and each long part. */
  clean(given: string): string {
    let text = given;
    for (const pattern of this.#escaped) text = text.replaceAll(pattern, '***');
    let [cleaned, end] = ['', 0];
    for (let at = 0; at <= text.length - SHORTEST; at += 1) {
      if (this.#starts[((text.charCodeAt(at) << 7) ^ text.charCodeAt(at + 1)) & 0x3fff] === 0) continue;
      for (const rest of this.#rests.get(text.slice(at, at + SHORTEST)) ?? []) {
        let length = SHORTEST;
        while (length < rest.length && rest[length] === text[at + length]) length += 1;
        if (length < LONG && WORDS.test(rest.slice(0, length))) continue;
        if (at >= end) cleaned += `${text.slice(end, at)}***`;
        end = Math.max(end, at + length);
      }
    }
    return cleaned + text.slice(end);
  }
}

/** An escape sequence keeps its character, as `''` does, or begins like `&amp;`, `%27` or `\x27`. */
function escapedPattern(value: string): RegExp {
  const source = value
    .replaceAll(/^\W+|\W+$/g, '')
    .replaceAll(
      /\W+/g,
      (run) => `(?=[^\\w\\s]{0,4}\\${run[0]}|[&%\\\\])${/\s/.test(run) ? '.' : '\\S'}{1,${8 * run.length}}?`,
    );
  return new RegExp(source, 'g');
}
