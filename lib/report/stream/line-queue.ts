import type { Stream } from '../options.ts';
import { Sink } from './sink.ts';

/** The most characters that wait for a reader that is slower than the hosts. */
const MAX_WAITING = 32 * 1024 * 1024;

/** Writes lines together: with one write for each line, a host that prints endlessly would fill the memory. */
export class LineQueue {
  readonly #stream: Stream;
  readonly #sink: Sink;
  #text = '';
  #isPlanned = false;
  /** The number of lines that are missing, because nobody read the stream fast enough. */
  dropped = 0;

  constructor(stream: Stream) {
    this.#stream = stream;
    this.#sink = new Sink(stream);
  }

  /** @param isOutput true for output of a host, which is dropped when too much waits */
  add(line: string, isOutput: boolean): void {
    if (isOutput && this.#text.length + this.#stream.writableLength > MAX_WAITING) {
      this.dropped += 1;
      return;
    }
    this.#text += `${line}\n`;
    if (this.#isPlanned) return;
    this.#isPlanned = true;
    setImmediate(() => this.#writeWhenReady());
  }

  /** Writes all lines now, for example before a line on another stream of the same terminal. */
  flush(): void {
    if (this.#text === '') return;
    const text = this.#text.slice(0, -1);
    this.#text = '';
    this.#sink.line(text);
  }

  /** Resolves when all lines were passed to the operating system. */
  async end(): Promise<void> {
    this.flush();
    await this.#sink.end();
  }

  #writeWhenReady(): void {
    if (this.#stream.writableNeedDrain) {
      this.#stream.once('drain', () => this.#writeWhenReady());
      return;
    }
    this.#isPlanned = false;
    this.flush();
  }
}
