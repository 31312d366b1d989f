import type { RunEvent } from '../../../model/results/events.ts';
import { type Chunk, type Part, recoveryEvents } from '../protocol.ts';
import { seal } from '../sealed.ts';
import type { Attempt } from './attempt.ts';

/** What the parts that run at the same time may add to a history. Temporal allows 10,000 signals and 50 MB. */
const ROOM = { signals: 6000, bytes: 24_000_000 };
/** The most characters of a chunk. Temporal warns about payloads of 512 kB, and refuses those of 2 MB. */
const CHUNK_SIZE = 400_000;
/** The first pause between two signals, in milliseconds. It grows with the number of parts, because each signal costs a workflow task. */
const PAUSE_MS = { alone: 200, min: 1000, perPart: 100, max: 5000 };
/** How often the pause doubles until a part has used its signals. */
const DOUBLINGS = 12;
const MOST_TIMER_MS = 2 ** 31 - 1;
/** The length of a text in an event that is too large. */
const CUT = 2000;

/** Sends the events of a part to the history of its workflow, where clients read them. */
export class Outbox {
  readonly #attempt: Attempt;
  readonly #part: Pick<Part, 'number' | 'share'>;
  readonly #key: string;
  #events: RunEvent[] = [];
  #sequence = 0;
  #timer: NodeJS.Timeout | undefined;
  #sending: Promise<unknown> = Promise.resolve();
  #isClosed = false;
  #hasWarned = false;
  #hasLost = false;

  constructor(attempt: Attempt, part: Pick<Part, 'number' | 'share'>, key: string) {
    this.#attempt = attempt;
    this.#part = part;
    this.#key = key;
  }

  add(event: RunEvent): void {
    if (event.type === 'applying' && event.record) {
      const { play, role, host, record } = event;
      this.#attempt.checkpoint.unsentRecords ??= [];
      this.#attempt.checkpoint.unsentRecords.push({ play, role, host, record });
    }
    this.#events.push(event);
    this.#schedule();
  }

  /** Reports the undo records that a lost worker had not reported. */
  recoverRecords(): void {
    const { unsentRecords, isSent } = this.#attempt.checkpoint;
    const records = unsentRecords?.splice(0) ?? [];
    if (!isSent) for (const event of recoveryEvents(records)) this.add(event);
  }

  /** Sends what is left, except for the last chunk. The result of the activity has room for that. */
  async close(): Promise<Chunk | undefined> {
    this.#isClosed = true;
    clearTimeout(this.#timer);
    await this.#sending;
    const chunks = this.#take();
    for (const chunk of chunks.slice(0, -1)) await this.send(chunk);
    return chunks.at(-1);
  }

  async send(chunk: Chunk): Promise<void> {
    this.#attempt.checkpoint.signals += 1;
    // The next attempt must know the failures that a client has seen.
    const isSent = (await this.#attempt.save()) && (await this.#attempt.worker.send(chunk));
    this.#hasLost ||= !isSent;
  }

  /** Whether events were dropped, because the attempt was replaced or the server was away. */
  get hasLost(): boolean {
    return this.#hasLost;
  }

  #schedule(): void {
    if (this.#timer !== undefined || this.#isClosed || this.#events.length === 0) return;
    const { share } = this.#part;
    const used = (this.#attempt.checkpoint.signals * share) / ROOM.signals;
    const { alone, min, perPart, max } = PAUSE_MS;
    const first = share === 1 ? alone : Math.min(max, Math.max(min, share * perPart));
    const pause = first * 2 ** (used * DOUBLINGS);
    const flush = async () => {
      const { unsentRecords = [] } = this.#attempt.checkpoint;
      const count = unsentRecords.length;
      for (const chunk of this.#take()) await this.send(chunk);
      if (!this.#hasLost) unsentRecords.splice(0, count);
      this.#timer = undefined;
      this.#schedule();
    };
    this.#timer = setTimeout(
      () => {
        this.#sending = flush();
      },
      Math.min(pause, MOST_TIMER_MS),
    );
  }

  #take(): readonly Chunk[] {
    const events = this.#events;
    this.#events = [];
    return events.length === 0 ? [] : this.#chunks(events);
  }

  #chunks(given: readonly RunEvent[]): readonly Chunk[] {
    const { checkpoint, number } = this.#attempt;
    const events = checkpoint.bytes > ROOM.bytes / this.#part.share ? this.#withoutDetails(given) : given;
    let sealed = seal(events, this.#key);
    const size = () => sealed.events.length + sealed.texts.length;
    const half = Math.ceil(given.length / 2);
    if (size() > CHUNK_SIZE && given.length > 1)
      return [...this.#chunks(given.slice(0, half)), ...this.#chunks(given.slice(half))];
    if (size() > 3 * CHUNK_SIZE) sealed = seal(JSON.parse(JSON.stringify(events, shortened)), this.#key);
    checkpoint.bytes += size();
    this.#sequence += 1;
    return [{ part: this.#part.number, attempt: number, sequence: this.#sequence, ...sealed }];
  }

  #withoutDetails(events: readonly RunEvent[]): readonly RunEvent[] {
    const text =
      "further diffs and output of some hosts are left out, because Temporal's history has no room for them";
    const warnings = this.#hasWarned ? [] : [{ type: 'warning', code: 'missing-output', text } as const];
    this.#hasWarned = true;
    const kept = events.filter(({ type }) => type !== 'output' && type !== 'script');
    return [
      ...warnings,
      ...kept.map((event) => (event.type === 'task' ? { ...event, diff: undefined } : event)),
    ];
  }
}

function shortened(name: string, value: unknown): unknown {
  if (name === 'data') return null;
  const isLong = typeof value === 'string' && value.length > CUT;
  return isLong ? `${value.slice(0, CUT)}\n… the rest is too large for Temporal` : value;
}
