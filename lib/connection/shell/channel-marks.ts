/** What a command prints on both streams before its output, and, followed by its exit code, after it. */
const markText = (mark: string) => `<${mark}>`;

/**
 * The words before a command that make it print the marks. The command line itself does not contain their text, because a
 * login with `set -x` prints it, and sudo writes it to a log that someone may fetch. After the last mark it waits for
 * the end of its stdin.
 *
 * Every command on a host begins here, so this also removes `TMOUT`, after which bash gives up each `read`. The login may have
 * made it read-only, but a new shell does not inherit that.
 * @param hasEnd false for a command that must replace its parent; it prints only the first mark
 */
export function markingPrefix(mark: string, hasEnd: boolean): string {
  const print = (rest: string) => `echo "<$0>${rest}"; echo "<$0>${rest}" >&2`;
  const run = hasEnd ? `"$@"; set -- $?; ${print('$1')}; read -r line; exit $1` : 'exec "$@"';
  return `/bin/sh -c '${print('')}; unset TMOUT; ${run}' ${mark} `;
}

/** For hosts that execute nothing: a command line without its prefixes, and the first marks that they would print. */
export function unmarked(line: string): { readonly command: string; readonly marks: string } {
  let marks = '';
  const command = line.replaceAll(/\/bin\/sh -c 'echo "<\$0>"[^']*' (\w+) /g, (_, mark: string) => {
    marks += `${markText(mark)}\n`;
    return '';
  });
  return { command, marks };
}

type Receiver = (chunk: Buffer) => void;

/** Splits one stream of a command at its marks. The output between them may be any bytes. */
export class MarkedStream {
  readonly #mark: Buffer;
  readonly #receivers: readonly (Receiver | undefined)[];
  /** How many marks were read. */
  #count = 0;
  /** Bytes that may be the beginning of a mark's line. */
  #held: Buffer = Buffer.alloc(0);
  /** The command's exit code, once it has ended. */
  code: number | undefined;

  constructor(mark: string, before: Receiver, between: Receiver | undefined) {
    this.#mark = Buffer.from(markText(mark));
    this.#receivers = [before, between];
  }

  get hasBegun(): boolean {
    return this.#count > 0;
  }

  push(chunk: Buffer): void {
    let rest = this.#held.length === 0 ? chunk : Buffer.concat([this.#held, chunk]);
    while (this.code === undefined) {
      const found = rest.indexOf(this.#mark);
      const at = found < 0 ? this.#partialMarkIn(rest) : found;
      if (at > 0) this.#receivers[this.#count]?.(rest.subarray(0, at));
      const end = found < 0 ? -1 : rest.indexOf('\n', found);
      if (end < 0) {
        this.#held = Buffer.from(rest.subarray(at));
        return;
      }
      if (this.hasBegun) this.code = Number(rest.toString('latin1', found + this.#mark.length, end));
      this.#count += 1;
      rest = rest.subarray(end + 1);
    }
  }

  /** Where the bytes end with the beginning of the mark; their length if they don't. */
  #partialMarkIn(bytes: Buffer): number {
    const from = Math.max(0, bytes.length - this.#mark.length);
    const found = bytes.subarray(from).lastIndexOf('<');
    if (found < 0) return bytes.length;
    const end = bytes.subarray(from + found);
    return end.equals(this.#mark.subarray(0, end.length)) ? from + found : bytes.length;
  }
}
