import type { Writable } from 'node:stream';
import { inputError, type PlayError } from '../../util/errors.ts';
import { fold } from '../text/fold.ts';

/** Error codes of a stream whose reader has ended, as in `ts-play … | head`. */
const READER_GONE = new Set(['EPIPE', 'ERR_STREAM_DESTROYED', 'ERR_STREAM_WRITE_AFTER_END', 'ECONNRESET']);

/** Whether nobody reads the stream any more. A closed terminal fails with EIO, and so does a broken disk. */
export function isReaderGone({ code = '' }: NodeJS.ErrnoException, stream: Writable): boolean {
  return READER_GONE.has(code) || (code === 'EIO' && 'isTTY' in stream && stream.isTTY === true);
}

/** The error for output that is lost, for example because the disk is full. */
export function cantWrite(cause: Error): PlayError {
  return inputError("can't write the output", {
    why: cause.message,
    next: 'check the file or the disk that stdout is written to',
    cause,
  });
}

/** The sinks of a stream share one listener, because Node.js warns about more than ten. */
const listeners = new WeakMap<Writable, Set<(error: Error) => void>>();

function onError(this: Writable, error: Error): void {
  for (const listener of listeners.get(this) ?? []) listener(error);
}

/** Writes lines to a stream that may be slow, full or closed, and never throws during a run. */
export class Sink {
  readonly #stream: Writable;
  readonly #columns: number | undefined;
  #broken: NodeJS.ErrnoException | undefined;

  readonly #onError = (error: NodeJS.ErrnoException): void => {
    this.#broken ??= error;
  };

  /** @param columns longer lines are broken */
  constructor(stream: Writable, columns?: number) {
    this.#columns = columns;
    this.#stream = stream;
    listeners.getOrInsertComputed(stream, () => new Set()).add(this.#onError);
    stream.off('error', onError).on('error', onError);
  }

  line(text: string): void {
    if (this.#canWrite()) this.#stream.write(`${fold(text, this.#columns)}\n`);
  }

  /**
   * Resolves when all lines were passed to the operating system.
   * @throws PlayError when they can't be written, except because the reader has ended
   */
  async end(): Promise<void> {
    if (this.#canWrite()) {
      const error = await new Promise<Error | null | undefined>((resolve) => this.#stream.write('', resolve));
      const open = listeners.get(this.#stream);
      if (error) this.#onError(error);
      // A stream emits its error after the callback: without a listener it would crash the process.
      else if (open?.delete(this.#onError) && open.size === 0) this.#stream.off('error', onError);
    }
    const broken = this.#broken;
    if (broken !== undefined && !isReaderGone(broken, this.#stream)) throw cantWrite(broken);
  }

  #canWrite(): boolean {
    return this.#broken === undefined && this.#stream.writable;
  }
}
