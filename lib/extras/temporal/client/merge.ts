import type { KeyObject } from 'node:crypto';
import { isRestart, type Listener, type RunEvent } from '../../../model/results/events.ts';
import { Tally } from '../../../run/tally.ts';
import { counted } from '../../../util/counted.ts';
import type { Chunk } from '../protocol.ts';
import { unseal } from '../sealed.ts';

/** What is known of a part that has not ended. */
interface Open {
  attempt: number;
  sequence: number;
  /** How often each event has come in the current attempt, and how often it was shown. */
  readonly counts: Map<string, number>;
  readonly shown: Map<string, RunEvent>;
  /** The ids of the tasks, by what they are: a later attempt has other ones. */
  readonly ids: Map<string, string>;
  /** The tasks whose result was shown, and that the current attempt has applied once more. */
  readonly again: Set<string>;
}

/** Makes the events of one run from those of its parts. What a later attempt repeats is shown once, unless it is a change. */
export class Merge {
  readonly #key: KeyObject;
  readonly #listener: Listener;
  #tally = new Tally();
  #start: RunEvent | undefined;
  readonly #open = new Map<number, Open>();
  readonly #ended = new Set<number>();
  readonly #roundTrips = new Map<string, number>();
  /** Connections and warnings that a local run has once, with the part that has shown them. */
  readonly #once = new Map<string, number>();
  #isWithoutTexts = false;

  constructor(key: KeyObject, listener: Listener) {
    this.#key = key;
    this.#listener = listener;
  }

  readonly emit: Listener = (event) => {
    if (event.type === 'run') this.#start = event;
    else if (isRestart(event) && this.#start) {
      this.#tally = new Tally();
      this.#tally.listen(this.#start);
    }
    this.#tally.listen(event);
    this.#listener(event);
  };

  canRead(chunk: Chunk): boolean {
    return unseal(chunk, this.#key).hasTexts;
  }

  /** The events of a chunk that belongs to no part. */
  read(chunk: Chunk): readonly RunEvent[] {
    const { events, hasTexts } = unseal(chunk, this.#key);
    if (hasTexts) return events;
    const text =
      'the output of this run is encrypted for another user; to read it, set TS_PLAY_HASH_KEY to the key of that user';
    const warnings = this.#isWithoutTexts ? [] : [{ type: 'warning', code: 'missing-output', text } as const];
    this.#isWithoutTexts = true;
    return [...events.filter(({ type }) => type !== 'output' && type !== 'script'), ...warnings];
  }

  /** @param isLast whether it is the result of its part */
  take(chunk: Chunk, isLast: boolean): void {
    const { part, attempt, sequence } = chunk;
    const open = this.#open.get(part) ?? {
      attempt,
      sequence: 0,
      counts: new Map(),
      shown: new Map(),
      ids: new Map(),
      again: new Set(),
    };
    // A signal can arrive twice, or come from a worker that was frozen.
    if (
      this.#ended.has(part) ||
      attempt < open.attempt ||
      (attempt === open.attempt && sequence <= open.sequence)
    )
      return;
    if (attempt > open.attempt) for (const each of [open.counts, open.again]) each.clear();
    this.#open.set(part, Object.assign(open, { attempt, sequence }));
    for (const event of this.read(chunk)) this.#show(event, part, open);
    if (!isLast) return;
    this.#open.delete(part);
    this.#ended.add(part);
  }

  /** Ends the run. Failures that were shown count, also if a later attempt has not met them. */
  recap(exitCode: number, durationMs: number, isInterrupted: boolean): void {
    const interrupted = this.#tally.inProgress;
    this.emit({
      type: 'recap',
      exitCode: exitCode || this.#tally.exitCode,
      durationMs,
      hosts: this.#tally.recap((host) => this.#roundTrips.get(host) ?? 0),
      ...((isInterrupted || interrupted.length > 0) && { interrupted }),
    });
  }

  #show(event: RunEvent, part: number, open: Open): void {
    if (event.type === 'recap') {
      for (const [host, { roundTrips }] of Object.entries(event.hosts))
        this.#roundTrips.set(host, (this.#roundTrips.get(host) ?? 0) + roundTrips);
    } else if (event.type === 'connecting' || event.type === 'connected') {
      const name = `${event.type} ${event.host}`;
      if (!this.#once.has(name)) this.emit(event);
      this.#once.set(name, part);
    } else if (event.type === 'script' || event.type === 'slow-query') this.emit(event);
    else if ('id' in event) this.#showOfTask(event, part, open);
    else {
      // A later attempt knows that a host has failed or a gate has not held, but not why.
      const isDrop = event.type === 'unreachable' || event.type === 'host-failed';
      const verdict = event.type === 'gate' && { reasons: event.reasons.length > 0 };
      const name = JSON.stringify({ ...event, durationMs: 0, ...(isDrop && { error: 0 }), ...verdict });
      const key = `${name} ${counted(open.counts, name)}`;
      const isElsewhere = event.type === 'warning' && !event.host && (this.#once.get(name) ?? part) !== part;
      if (!open.shown.has(key) && !isElsewhere) this.emit(event);
      if (event.type === 'warning' && !isElsewhere) this.#once.set(name, part);
      open.shown.set(key, event);
    }
  }

  #showOfTask(event: Extract<RunEvent, { id: string }>, part: number, open: Open): void {
    const name = [event.play, event.role, event.host, event.task].join('\n');
    const key = `${name}\n${event.type === 'task' ? counted(open.counts, name) : (open.counts.get(name) ?? 0) + 1}`;
    const id = open.ids.getOrInsertComputed(key, () => `${event.id}.${part}.${open.attempt}`);
    const earlier = open.shown.get(key);
    if (event.type === 'task' && earlier?.type === 'task') {
      const isNew = event.status !== earlier.status || (event.status === 'changed' && open.again.has(key));
      if (isNew && (event.status === 'failed' || event.status === 'changed'))
        this.#keep({ ...event, id: `${id}+${open.attempt}` }, key, open);
    } else if (earlier?.type === 'task') {
      if (event.type === 'applying') open.again.add(key);
    } else if (event.type !== 'task') {
      if (event.type === 'applying') open.shown.set(key, { ...event, id: String(open.attempt) });
      this.emit({ ...event, id });
    } else {
      // The lost worker has made the change that this one finds.
      const isMade =
        earlier?.type === 'applying' && earlier.id !== String(open.attempt) && event.status === 'ok';
      this.#keep({ ...event, id, ...(isMade && { status: 'changed' }) }, key, open);
    }
  }

  #keep(event: RunEvent, key: string, open: Open): void {
    open.shown.set(key, event);
    this.emit(event);
  }
}
