import type { RunEvent, Transfer } from '../../model/results/events.ts';
import { someOf } from '../../util/text/some-of.ts';
import { transferBar } from '../../util/text/transfer-bar.ts';
import { liveView } from '../live/suspension.ts';
import type { Stream } from '../options.ts';
import { elapsed } from '../text/text.ts';

/** Milliseconds until the line appears, and between its updates. */
const EVERY_MS = 1000;
/** The most names in the line. */
const MAX_NAMES = 3;
const ERASE = '\r\u001b[K';

/** The last line of a terminal during an ad hoc command: the hosts that have not ended yet. */
export class WaitingLine {
  readonly #stream: Stream;
  readonly #clock: () => number;
  readonly #flush: () => void;
  readonly #hosts = new Set<string>();
  readonly #transfers = new Map<string, Transfer>();
  #started = 0;
  #timer: NodeJS.Timeout | undefined;
  #isDrawn = false;
  #isSuspended = false;
  readonly #suspend = () => {
    this.clear();
    this.#flush();
    this.#isSuspended = true;
    return () => {
      this.#isSuspended = false;
    };
  };

  /** @param flush writes the output that other code holds back */
  constructor(stream: Stream, clock: () => number = Date.now, flush = () => {}) {
    this.#stream = stream;
    this.#clock = clock;
    this.#flush = flush;
  }

  take(event: RunEvent): void {
    if (event.type === 'run') {
      for (const host of event.plays.flatMap(({ hosts }) => hosts)) this.#hosts.add(host);
      this.#started = this.#clock();
      if (this.#stream.isTTY === true && process.env['TERM'] !== 'dumb') {
        this.#timer = setInterval(() => this.draw(), EVERY_MS);
        this.#timer.unref();
        liveView.suspend = this.#suspend;
      }
    }
    if (event.type === 'task' || event.type === 'unreachable' || event.type === 'host-failed')
      this.#hosts.delete(event.host);
    if (event.type === 'output' && event.transfer) {
      this.#transfers.set(event.host, event.transfer);
      if (this.#timer) this.draw();
    }
    if (event.type === 'recap') this.end();
  }

  /** Removes the line, so that other output can take its place. The next update draws it again. */
  clear(): void {
    if (this.#isDrawn) this.#stream.write(ERASE);
    this.#isDrawn = false;
  }

  draw(): void {
    if (this.#hosts.size === 0 || this.#isSuspended) return;
    this.#flush();
    const transfers = [...this.#transfers.values()];
    const sum = (of: keyof Transfer) => transfers.reduce((all, each) => all + each[of], 0);
    const bar = transfers.length > 0 ? `${transferBar({ sent: sum('sent'), total: sum('total') })}, ` : '';
    const text = `${bar}waiting for ${someOf([...this.#hosts], MAX_NAMES)} (${elapsed(this.#clock() - this.#started)})`;
    // A line that wraps could not be removed.
    this.#stream.write(`${ERASE}${text.slice(0, (this.#stream.columns || 80) - 1)}`);
    this.#isDrawn = true;
  }

  /** Removes the line for good. */
  end(): void {
    clearInterval(this.#timer);
    if (liveView.suspend === this.#suspend) liveView.suspend = undefined;
    this.clear();
  }
}
