import type { FrameReader, OnLine } from '../connection/shell/frame.ts';
import type { Script } from '../util/sh.ts';
import type { Reply } from '../util/shell/reply.ts';
import { DROP_POSTPONED, END_SEGMENT, type Part, type RequiredReply } from './payload.ts';
import type { Segment } from './session-options.ts';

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
  readonly probe: Pick<Part, 'script' | 'as' | 'isPrivate'>;
  /** The reply for which it was planned. The host goes on only if the probe has that reply. */
  readonly found: RequiredReply;
  /** Whether the segment of the earlier changes ends before its probe. */
  readonly endsSegment: boolean;
  /** Set if its change begins a segment. */
  readonly segment?: Segment | undefined;
  /** Undefined if the task needs no change. */
  readonly change?: {
    readonly before: Script | undefined;
    readonly script: Script;
    readonly isPrivate: boolean;
    readonly as: string | undefined;
    /** What it leaves to a later change. The host runs it if the payload ends before that change has succeeded. */
    readonly postponed?: Script;
    /** Whether it completes the earlier changes that have postponed something. */
    readonly completes?: boolean;
    /** The probe afterwards. Undefined for a task without a state. */
    readonly left: (Pick<Part, 'script'> & { readonly required: RequiredReply }) | undefined;
  };
}

/**
 * Changes of several tasks in one payload. The host probes each task before and after its change, and ends the payload at the first
 * answer that is not the expected one. So it does what it would do with one round trip for each. The first change and the last
 * probe are those of any payload.
 */
export class ChangeSequence {
  /** The parts before the first change. */
  readonly opening: readonly Part[];
  /** The parts after the first change. */
  readonly parts: readonly Part[];
  readonly changeCount: number;
  readonly segments: readonly Segment[];
  readonly #members: readonly Member[];
  readonly #receiver: Receiver;
  #frames: FrameReader | undefined;

  constructor(members: readonly Member[], receiver: Receiver) {
    this.#members = members;
    this.#receiver = receiver;
    this.changeCount = members.filter(({ change }) => change).length;
    this.segments = members.flatMap(({ segment }) => segment ?? []);
    this.opening = postponedParts(members[0]?.change);
    let previous = `apply.${members[0]?.index}`;
    this.parts = members
      .flatMap((member, at) => [
        ...(at > 0 ? changeParts(member) : []),
        ...(at < members.length - 1 ? verifyingParts(member) : []),
      ])
      .map((part) => {
        if (part.aside) return part;
        const accepted = previous;
        previous = part.id;
        // The host has accepted a reply when it begins the next part.
        return { ...part, onBegin: (frames) => this.#pass(accepted, frames) };
      });
  }

  #pass(id: string, frames: FrameReader): void {
    this.#frames = frames;
    const [phase, index] = id.split('.');
    const reply = frames.reply(id === `apply.${this.#members[0]?.index}` ? 'apply' : id);
    if (reply && (phase === 'found' || phase === 'apply' || phase === 'left'))
      this.#receiver.put(phase, Number(index), reply);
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

function changeParts({ index, probe, found, endsSegment, segment, change }: Member): readonly Part[] {
  return [
    ...(endsSegment ? [END_SEGMENT] : []),
    { ...probe, id: `found.${index}`, required: found },
    ...(segment ? segmentParts(segment) : []),
    ...(change?.before ? [{ id: `before.${index}`, script: change.before, apply: true }] : []),
    ...postponedParts(change),
    ...(change
      ? [
          {
            id: `apply.${index}`,
            script: change.script,
            as: change.as,
            isPrivate: change.isPrivate,
            apply: true,
          },
        ]
      : []),
    ...(change?.completes ? [DROP_POSTPONED] : []),
  ];
}

function postponedParts(change: Member['change']): readonly Part[] {
  if (!change?.postponed) return [];
  return [{ id: 'postponed', script: change.postponed, as: change.as, aside: 'postponed' }];
}

function verifyingParts({ index, probe, change }: Member): readonly Part[] {
  return change?.left ? [{ ...probe, ...change.left, id: `left.${index}` }] : [];
}

/** Defines the functions that these segments share. */
export function functionParts(segments: readonly Segment[]): readonly Part[] {
  const all = segments.flatMap(({ recording }) => recording?.functions ?? []);
  const distinct = new Map(all.map((script) => [script.reveal(), script]));
  return [...distinct.values()].map((script) => ({ id: 'functions', script, aside: 'inline' }));
}

/** The parts that precede the changes of a segment. */
export function segmentParts({ as, recording, atExit }: Segment): readonly Part[] {
  return [
    ...(recording?.before ? [{ id: 'record', script: recording.before, aside: 'now' } as const] : []),
    ...(recording?.after ? [{ id: 'recorded', script: recording.after, aside: 'exit' } as const] : []),
    ...(atExit ? [{ id: 'finish', script: atExit.script, as, aside: 'exit' } as const] : []),
  ];
}

/** A notice does not tell its segment, and all segments of a step treat it alike. So one listener of each kind gets it. */
export function passNotices(notices: Iterable<string>, segments: readonly Segment[]): void {
  const listeners = (['recording', 'atExit'] as const).map(
    (kind) => segments.find((segment) => segment[kind]?.onNotice)?.[kind],
  );
  for (const notice of notices) for (const listener of listeners) listener?.onNotice?.(notice);
}
