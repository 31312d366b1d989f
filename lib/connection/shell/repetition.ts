import { type Script, sh } from '../../util/sh.ts';
import type { Reply } from '../../util/shell/reply.ts';
import type { FrameReader } from './frame.ts';

/** The id of a repeated part. Later attempts count up from it. */
export const FIRST_ATTEMPT = '0';
/** A payload keeps all its output, so the loop ends after this many bytes. */
const MAX_KEPT = 1024 * 1024;

/**
 * A loop on the host that repeats one script of a payload. During each pause it reads the shell's stdin, and ends at an empty line or
 * when the connection closes. If the loop has already ended, the shell ignores the empty line.
 */
export class Repetition {
  /** False if the host cannot run the loop, and has made only the first attempt. */
  hasAnswered = false;
  readonly #every: number;
  readonly #deadline: number;
  readonly #onReply: (reply: Reply | undefined) => void;
  #isStopped = false;
  #sendStop: (() => void) | undefined;

  /** @param every the pause in seconds @param within the seconds after which no attempt begins */
  constructor(every: number, within: number, onReply: (reply: Reply | undefined) => void) {
    this.#every = every;
    this.#deadline = performance.now() + within * 1000;
    this.#onReply = onReply;
  }

  /** Passes the shell's stdin to a payload's line. The braces make the shell read the whole line before the loop can. */
  static withStdin(line: Script): Script {
    return sh`{ ${line}
} 7<&0
`;
  }

  /** The loop around a command. BusyBox's `timeout` supports only whole seconds, and exits with 143 instead of 124. */
  script(run: Script): Script {
    const isSupported = Number.isInteger(this.#every) ? sh`:` : sh`timeout --version >/dev/null 2>&1`;
    return sh`frame ${FIRST_ATTEMPT} ${run} 7<&-
${isSupported} || exit 0
set -- ${FIRST_ATTEMPT}
while frame "pause.$1" timeout ${this.#every} /bin/sh -c 'read -r line <&7'; [ "$code" = 124 ] || [ "$code" = 143 ]; do
  set -- $(($1 + 1)); frame "$1" ${run} 7<&-
done`;
  }

  /** Call it when a script of the payload begins. @param sendStop writes an empty line to the shell */
  onBegin(id: string, frames: FrameReader, sendStop: () => void): void {
    if (!id.startsWith('pause.')) return;
    this.hasAnswered = true;
    this.#sendStop = sendStop;
    this.#onReply(frames.reply(id.slice('pause.'.length)));
    const isLate = performance.now() + this.#every * 1000 > this.#deadline;
    // A pause that times out at the same moment can lose the line, so each pause gets another one.
    if (this.#isStopped || isLate || frames.kept > MAX_KEPT) this.stop();
  }

  /** Ends the loop in its current or next pause. */
  stop(): void {
    this.#isStopped = true;
    this.#sendStop?.();
  }
}
