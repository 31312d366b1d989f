/** The word at a position of shell code, in the engine's way of quoting: plain, '…' and \x. */
function wordAt(text: string, start: number): { readonly word: string; readonly end: number } {
  let word = '';
  let at = start;
  while (at < text.length && !/[\s;]/.test(text.charAt(at))) {
    if (text[at] === "'") {
      const close = text.indexOf("'", at + 1);
      if (close < 0) throw new Error(`unclosed quote: ${text.slice(start, start + 80)}`);
      word += text.slice(at + 1, close);
      at = close + 1;
    } else if (text[at] === '\\') {
      word += text.charAt(at + 1);
      at += 2;
    } else {
      word += text[at];
      at += 1;
    }
  }
  return { word, end: at };
}

/** One script of a payload. */
export interface SentPart {
  /** A number for a fact; `before` and `apply` for the parts of a change. */
  readonly id: string;
  /** The user that runs the script; undefined for the user of the shell. */
  readonly as: string | undefined;
  /** The script. */
  readonly code: string;
}

/** One payload of scripts, as sent to the shell's stdin. */
export interface SentBatch {
  /** The marker that frames each answer. */
  readonly mark: string;
  /** The time limit in seconds. */
  readonly limit: number;
  readonly parts: readonly SentPart[];
}

/** Parses the scripts of a payload. @throws Error if the line is not a payload */
export function readPayload(line: string): SentBatch {
  // The first change of a shell begins with the relay of its output.
  const head = /^(?:\{ log=[\s\S]*?\n)?(?:\{ )*printf '%s' /.exec(line)?.[0];
  if (head === undefined) throw new Error(`not a batch: ${line.slice(0, 80)}`);
  const { word: payload, end } = wordAt(line, head.length);
  const rest = line.slice(end);
  const limit = Number(/^ \| (?:\{ set -- )?timeout -k 10 ([\d.]+) /.exec(rest)?.[1]);
  const mark = /over %s\\n' (\S+) "\$\?"/.exec(rest)?.[1];
  if (mark === undefined || Number.isNaN(limit)) throw new Error(`not a batch: ${rest}`);
  // The later changes of a change sequence have a dot in their id. They are left out, so the engine sends each of them again.
  const parts = [...payload.matchAll(/^frame ([^\s.]+) (?:here|as (\S+)) /gm)].map(
    (match): SentPart => ({
      id: match[1] ?? '',
      as: match[2],
      code: wordAt(payload, match.index + match[0].length).word,
    }),
  );
  return { mark, limit, parts };
}
