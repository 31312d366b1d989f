import type { RunEvent } from '../model/results/events.ts';
import type { RecordedEvent } from '../model/results/recorded-run.ts';
import { LIMITS } from '../util/limits.ts';

interface Line extends RecordedEvent {
  readonly event: Extract<RunEvent, { type: 'output' }>;
}

/** The output of a task that has not ended. */
interface Output {
  lines: number;
  size: number;
  readonly tail: Line[];
  tailSize: number;
  omitted: number;
  /** Whether a line was shortened. */
  isCut: boolean;
}

/** About the characters of an event in addition to its line. */
const EVENT_SIZE = 150;
/** Characters of a line or a script's text after the run has reached its limit. */
const SHORT_LINE = 400;

/** The line between the head and the tail of an output. */
function omission(lines: number): string {
  return `(${lines} lines are left out)`;
}

/** Passes on the events of a run with only the head and the tail of each task's output. The tail follows when the task ends. */
export class OutputCap {
  readonly #pass: (event: RecordedEvent) => void;
  readonly #open = new Map<string, Output>();
  /** The size of all output that was passed on or is held. */
  #kept = 0;

  constructor(pass: (event: RecordedEvent) => void) {
    this.#pass = pass;
  }

  take({ at, event }: RecordedEvent): void {
    if (event.type === 'output') {
      if (event.transfer) return;
      const line = this.#cut(event.line, LIMITS.outputLine);
      this.#add({ at, event: { ...event, line } }, line !== event.line);
      return;
    }
    if (event.type === 'task') this.close(event.id);
    if (event.type === 'recap' || event.type === 'error') this.end();
    this.#pass({ at, event: event.type === 'script' ? this.#script(event) : event });
  }

  /** Passes on the tails of tasks that have not ended. */
  end(): void {
    for (const id of this.#open.keys()) this.close(id);
  }

  get #isFull(): boolean {
    return this.#kept > LIMITS.runOutput;
  }

  #add(line: Line, isCut: boolean): void {
    const { id, line: text } = line.event;
    const output = this.#open.get(id) ?? { lines: 0, size: 0, tail: [], tailSize: 0, omitted: 0, isCut };
    this.#open.set(id, output);
    output.isCut ||= isCut;
    output.lines += 1;
    output.size += text.length;
    this.#kept += text.length + EVENT_SIZE;
    const { tail } = output;
    if (tail.length === 0 && !this.#isFull && fits(output.lines, output.size)) {
      this.#pass(line);
      return;
    }
    tail.push(line);
    output.tailSize += text.length;
    while (!fits(tail.length, output.tailSize) || (this.#isFull && tail.length > LIMITS.lastLines)) {
      const size = tail.shift()?.event.line.length ?? 0;
      output.tailSize -= size;
      output.omitted += 1;
      this.#kept -= size + EVENT_SIZE;
    }
  }

  /** Passes on the tail of a task's output. @returns whether a part of that output was left out */
  close(id: string): boolean {
    const { tail = [], omitted = 0, isCut = false } = this.#open.get(id) ?? {};
    this.#open.delete(id);
    const [first] = tail;
    if (first && omitted > 0) this.#pass({ ...first, event: { ...first.event, line: omission(omitted) } });
    for (const line of tail) this.#pass(line);
    return isCut || omitted > 0;
  }

  #script(event: Extract<RunEvent, { type: 'script' }>): RunEvent {
    const stdout = this.#cut(event.stdout, 2 * LIMITS.outputSize);
    const stderr = this.#cut(event.stderr, 2 * LIMITS.outputSize);
    this.#kept += stdout.length + stderr.length;
    return { ...event, stdout, stderr };
  }

  #cut(text: string, limit: number): string {
    const most = this.#isFull ? SHORT_LINE : limit;
    if (text.length <= most) return text;
    const cut = `${text.slice(0, most / 2)} (${text.length - most} characters are left out) ${text.slice(-most / 2)}`;
    // A copy: slices would keep the whole text in memory.
    return Buffer.from(cut).toString();
  }
}

function fits(lines: number, size: number): boolean {
  return lines <= LIMITS.outputLines && size <= LIMITS.outputSize;
}
