import type { Reply } from '../model/fact.ts';
import { type Script, sh } from '../util/sh.ts';
import type { Part } from './batch.ts';
import type { FrameReader, OnLine } from './shell/frame.ts';

type Print = (stream: 'stdout' | 'stderr', line: string) => void;

/** A task of a series. */
export interface Member {
  /** Identifies it. */
  readonly index: number;
  readonly probe: Script;
  /** What the probe has printed. The host goes on only if it still prints that. */
  readonly found: string;
  /** Undefined if the task needs no change. */
  readonly change?: {
    readonly before: Script | undefined;
    readonly script: Script;
    /** A pattern for what the probe must print afterwards. */
    readonly expected: Script;
  };
}

/**
 * Changes of several tasks in one batch. The host probes each task before and after its change, and ends the batch at the first
 * answer that is not the expected one. So it does what it would do with one round trip for each. The first change and the last
 * probe are those of any batch.
 */
export class Series {
  /** The parts after the first change. */
  readonly parts: readonly Part[];
  readonly changeCount: number;
  readonly #begun = new Set<string>();
  readonly #printers = new Map<string, Print>();
  /** Output of changes that nobody listens to yet. */
  readonly #held: Parameters<OnLine>[] = [];
  #frames: FrameReader | undefined;
  #wake = () => {};

  constructor(members: readonly Member[]) {
    const all = members.flatMap(partsOf);
    this.changeCount = members.filter(({ change }) => change).length;
    this.parts = all
      .slice(
        all.findIndex(({ id }) => id.startsWith('left.')),
        -1,
      )
      .map((part) => ({
        ...part,
        onBegin: (frames) => {
          this.#frames = frames;
          this.#begun.add(part.id);
          this.#wake();
        },
      }));
  }

  /** Waits until the host has gone on after a part, or until `end`. @returns the part's reply if it has gone on */
  async passed(id: string, end: Promise<unknown>): Promise<Reply | undefined> {
    const at = this.parts.findIndex((part) => part.id === id);
    const next = at >= 0 || id === 'apply' ? this.parts[at + 1] : undefined;
    const ended = end.then(
      () => true,
      () => true,
    );
    for (let isOver = false; !(next && this.#begun.has(next.id)); ) {
      if (isOver) return undefined;
      const begun = new Promise<false>((resolve) => {
        this.#wake = () => resolve(false);
      });
      isOver = await Promise.race([begun, ended]);
    }
    return this.#frames?.reply(id);
  }

  /** After the end: the reply of a task's change, or of what has prevented it. Undefined if it was cut short. */
  replyOf(index: number): Reply | undefined {
    const before = this.#frames?.reply(`before.${index}`);
    return before && before.code !== 0 ? before : this.#frames?.reply(`apply.${index}`);
  }

  /** Passes the output of a change to `print`, also what has arrived so far. */
  listen(id: string, print: Print): void {
    this.#printers.set(id, print);
    for (const line of this.#held.splice(0)) this.take(...line);
  }

  /** Takes a line of output. @returns false if it is of no change of the series */
  take(...[id, stream, line]: Parameters<OnLine>): boolean {
    if (id === 'apply' || this.#frames === undefined) return false;
    const print = this.#printers.get(id);
    if (print) print(stream, line);
    else this.#held.push([id, stream, line]);
    return true;
  }
}

function partsOf({ index, probe, found, change }: Member): readonly Part[] {
  const look = { id: `found.${index}`, script: probe, mustPrint: sh`${found}` };
  if (change === undefined) return [look];
  return [
    look,
    ...(change.before ? [{ id: `before.${index}`, script: change.before, apply: true }] : []),
    { id: `apply.${index}`, script: change.script, apply: true },
    { id: `left.${index}`, script: probe, mustPrint: change.expected },
  ];
}
