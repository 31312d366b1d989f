// Finds a credential in a text after code has escaped or cut it, so that none of its known spellings matches.

/** The shortest part that counts. It must have mixed characters, unless it is long and not part of a longer name. */
const [SHORTEST, LONG] = [8, 12];
const WORDS = /^\W*(?:[A-Z]?[a-z\s._/-]*|[A-Z_]*|[\d.:-]*)\W*$/;
/** Documents, paths and addresses, whose parts also occur elsewhere. */
const NO_CREDENTIAL = /\n|^[{[]"|^\/[a-z]+\/|^[a-z\d.@-]+\.[a-z]+(?::\d+)?$|^[\d.:/]+$|:\/\//;

export class Fragments {
  /** By a part of the shortest length: the rest of each credential from that part on. */
  readonly #rests = new Map<string, string[]>();
  /** The first two characters of these parts. Most positions of a text need only this test. */
  readonly #starts = new Uint8Array(0x4000);
  /** For each credential with special characters, the escaped forms of it and of its parts. */
  readonly #escaped: RegExp[] = [];
  readonly #known = new Set<string>();
  /** The text that the project states openly, without these credentials. It is read at the first match. */
  #open: string | undefined;

  add(given: string): void {
    const value =
      /:\/\/[^\s:/@]*:([^\s@]+)@/.exec(given)?.[1] ?? given.replace(/^[A-Za-z_]{4,}=(?=.{8})/, '');
    if (value.length < 6 || value.length > 256 || this.#known.has(value) || NO_CREDENTIAL.test(value)) return;
    this.#known.add(value);
    this.#open = undefined;
    const hex = Buffer.from(value).toString('hex');
    const rests = [
      hex,
      hex.toUpperCase(),
      ...(WORDS.test(value) ? [] : [value.toUpperCase(), value.toLowerCase()]),
    ];
    for (let at = 0; at <= value.length - SHORTEST; at += 1) rests.push(value.slice(at));
    for (const rest of rests) {
      const part = rest.slice(0, SHORTEST);
      this.#rests.getOrInsert(part, []).push(rest);
      this.#starts[((part.charCodeAt(0) << 7) ^ part.charCodeAt(1)) & 0x3fff] = 1;
    }
    const forms = [value];
    for (let at = 0; /[^\w.-]/.test(value) && at <= value.length - SHORTEST; at += 1)
      forms.push(value.slice(at, at + SHORTEST));
    const patterns = forms
      .filter((form) => /\W/.test(form) && /(?:\w\W*){4}/.test(form) && (form === value || !WORDS.test(form)))
      .map(escapedPattern);
    if (patterns.length > 0) this.#escaped.push(new RegExp(patterns.join('|'), 'g'));
  }

  /** The text with `***` for each converted credential and each long part, except for a name in `openText`. */
  clean(text: string, openText?: () => string): string {
    const spans: [start: number, end: number][] = [];
    for (const pattern of this.#escaped)
      for (let found = pattern.exec(text); found; found = pattern.exec(text)) {
        spans.push([found.index, pattern.lastIndex]);
        pattern.lastIndex = found.index + 1;
      }
    for (let at = 0; at <= text.length - SHORTEST; at += 1) {
      if (this.#starts[((text.charCodeAt(at) << 7) ^ text.charCodeAt(at + 1)) & 0x3fff] === 0) continue;
      for (const rest of this.#rests.get(text.slice(at, at + SHORTEST)) ?? []) {
        let end = at + SHORTEST;
        while (end < text.length && rest[end - at] === text[end]) end += 1;
        const isAlone = end - at >= LONG && !/[\w./-]/.test(text.charAt(at - 1) + text.charAt(end));
        if (isAlone || !WORDS.test(text.slice(at, end))) spans.push([at, end]);
      }
    }
    let [cleaned, last] = ['', 0];
    for (const [start, end] of spans.sort(([a], [b]) => a - b)) {
      const name = /^\W?([\w.-]{6,}?)\W?$/.exec(text.slice(start, end))?.[1];
      if (name && openText) this.#open ??= this.#withoutCredentials(openText());
      if (name && this.#open?.includes(name)) continue;
      if (start >= last) cleaned += `${text.slice(last, start)}***`;
      last = Math.max(last, end);
    }
    return cleaned + text.slice(last);
  }

  /** A playbook may have a whole credential as a literal, which does not make its parts names. */
  #withoutCredentials(text: string): string {
    const whole = [...this.#known].sort((a, b) => b.length - a.length).map(escapedPattern);
    return text.replaceAll(new RegExp(whole.join('|'), 'gi'), ' ');
  }
}

/** Code doubles or quotes a character, puts backslashes before it, or replaces it with a sequence such as `&amp;`, `%27` or `\x27`. */
function escapedPattern(value: string): string {
  return value.replaceAll(/(\W)\1*/g, (run, character: string) => {
    const own = `\\${character}`;
    const quoted = character === "'" ? `'\\\\''|'"'"'|` : '';
    return `(?:${quoted}&#?\\w{2,6};|%[\\dA-Fa-f]{2}|\\\\(?:x|u..)[\\dA-Fa-f]{2}|\\\\{0,3}${own}){1,${Math.min(3 * run.length, 12)}}`;
  });
}
