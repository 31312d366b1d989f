import type { FrameReader, OnLine } from '../connection/shell/frame.ts';
import { type Script, sh } from '../util/sh.ts';
import type { Reply } from '../util/shell/reply.ts';
import type { Part } from './payload.ts';

/** What a reply is about: a task's probe before its change, the change, or the probe after it. */
export type Phase = 'found' | 'apply' | 'left';

/** Receives the replies and the output of a change sequence, by the index of their member. */
interface Receiver {
  put(phase: Phase, index: number, reply: Reply): void;
  print(index: number, stream: 'stdout' | 'stderr', line: string): void;
}

/** A task of a change sequence. */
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
 * Changes of several tasks in one payload. The host probes each task before and after its change, and ends the payload at the first
 * answer that is not the expected one. So it does what it would do with one round trip for each. The first change and the last
 * probe are those of any payload.
 */
export class ChangeSequence {
  /** The parts after the first change. */
  readonly parts: readonly Part[];
  readonly changeCount: number;
  readonly #members: readonly Member[];
  readonly #receiver: Receiver;
  #frames: FrameReader | undefined;

  constructor(members: readonly Member[], receiver: Receiver) {
    this.#members = members;
    this.#receiver = receiver;
    this.changeCount = members.filter(({ change }) => change).length;
    const all = members.flatMap(partsOf);
    const start = all.findIndex(({ id }) => id.startsWith('left.'));
    this.parts = all.slice(start, -1).map((part, at) => ({
      ...part,
      // The host has accepted a reply when it begins the next part.
      onBegin: (frames) => {
        this.#frames = frames;
        const previous = all[start + at - 1]?.id ?? '';
        const [phase, index] = previous.split('.');
        const reply = frames.reply(at === 0 ? 'apply' : previous);
        if (reply && (phase === 'found' || phase === 'apply' || phase === 'left'))
          receiver.put(phase, Number(index), reply);
      },
    }));
  }

  /** After the payload: passes on the reply of the last change, or of what has prevented it. */
  end(): void {
    for (const { index } of this.#members) {
      const before = this.#frames?.reply(`before.${index}`);
      const reply = before && before.code !== 0 ? before : this.#frames?.reply(`apply.${index}`);
      if (reply) this.#receiver.put('apply', index, reply);
    }
  }

  /** Takes a line of output. @returns false if it is of no later change of the change sequence */
  take(...[id, stream, line]: Parameters<OnLine>): boolean {
    const index = /^apply\.(\d+)$/.exec(id)?.[1];
    if (index !== undefined) this.#receiver.print(Number(index), stream, line);
    return index !== undefined;
  }
}

function partsOf({ index, probe, found, change }: Member): readonly Part[] {
  const precondition = { id: `found.${index}`, script: probe, mustPrint: sh`${found}` };
  if (change === undefined) return [precondition];
  return [
    precondition,
    ...(change.before ? [{ id: `before.${index}`, script: change.before, apply: true }] : []),
    { id: `apply.${index}`, script: change.script, apply: true },
    { id: `left.${index}`, script: probe, mustPrint: change.expected },
  ];
}
