// What clients, workflows and workers send each other. Temporal stores all of it, so it has no secrets and no contents of files.
import type { Play } from '../model/play.ts';
import type { EventError, RunEvent } from '../model/results/events.ts';
import type { RunRequest } from '../model/results/run-request.ts';

/** The version of these formats. */
export const VERSION = 1;
export const WORKFLOW = 'tsPlay';
export const DEFAULT_QUEUE = 'ts-play';
/** The host variable that names a task queue. */
export const QUEUE_VARIABLE = 'ts_play_queue';
/** The signal with a {@link Chunk}. */
export const EVENTS = 'events';
/** The signal and the query with the {@link Outcomes} of an attempt that has lost its activity. */
export const LATE = 'late';
/** The type of failures whose detail is a {@link Failure}. */
export const FAILURE = 'TsPlayFailure';
/** The type of the failure with which a worker hands work back, because it has other code. */
export const OTHER_CODE = 'OtherCode';
/** So often the first activities of a run are offered to workers with other code. Then the run is refused. */
export const START_OFFERS = 12;
/** The query for the packed {@link Ticket}, and how the name begins that parts have in place of a large one. */
export const TICKET = 'ticket';
export const BY_NAME = '#';
/** The most bytes of one input, result or heartbeat. Temporal refuses 2 MB. */
export const MOST_PAYLOAD = 1_900_000;
/** The most bytes of all current heartbeats of a run. Temporal terminates a workflow whose mutable state exceeds 8 MB. */
const MOST_HEARTBEATS = 6_000_000;

/** The most bytes of one checkpoint. @param share how many parts of the run may be running at the same time */
export function checkpointLimit(share = 1): number {
  return Math.min(MOST_PAYLOAD, Math.floor(MOST_HEARTBEATS / share));
}
/** After so many seconds without a heartbeat, a worker counts as lost. */
export const WORKER_TIMEOUT = 20;
/** How many seconds a run waits for the first sign of a worker. */
export const WORKER_WAIT = 6;

/** The tie of a play with `withResult`. Its function can set a variable for any later play, so its span has all of them. */
export const RESULT_TIE = 'has tasks that depend on the result of another';

/** The queue for short activities, which must not wait behind slices. */
export const controlQueue = (queue: string): string => `${queue}.control`;

/** Hashes of the program and of the project's files and folders, by path. */
export interface Fingerprint {
  readonly program: string;
  readonly files: Readonly<Record<string, string>>;
}

/** The input of the workflow. A schedule needs only the request. */
export interface Submission {
  readonly version?: number;
  readonly request: RunRequest;
  /** Whether a client has checked the tasks and the connections of all hosts. */
  readonly isChecked?: boolean;
  /** Default: that of the first worker. */
  readonly fingerprint?: Fingerprint;
  /** The public key for the texts of events. Default: that of the first worker. */
  readonly key?: string;
  /** The hosts of a slice. */
  readonly slice?: number | undefined;
  readonly workerTimeout?: number | undefined;
  /** For a resumed run: its {@link Finished} roles, packed. */
  readonly finished?: string | undefined;
}

/** The hosts on which an earlier run has finished a role, each as often as it did. */
export type Finished = readonly (readonly [play: string, role: string, hosts: readonly string[]])[];

/** What a worker needs to load a run. The workflow passes it on packed. */
export interface Ticket extends Pick<Submission, 'request' | 'finished'> {
  readonly fingerprint: Fingerprint;
  readonly key: string;
  /** The queue of hosts that name none. */
  readonly queue: string;
  /** A hash of the hosts of all plays: an inventory script may give others to each worker. */
  readonly hosts?: string;
  /** Tells two runs of one request apart. */
  readonly id?: string;
}

/** Events of one attempt of a part. */
export interface Chunk {
  readonly part: number;
  readonly attempt: number;
  readonly sequence: number;
  /** Packed, with a number in place of each text. */
  readonly events: string;
  /** The texts, encrypted for the key of the run. */
  readonly texts: string;
}

/** Plays that one worker runs together. */
export interface Span {
  /** The index after that of its last play. */
  readonly end: number;
  /** Why, as a clause. */
  readonly why: string;
  readonly queue: string;
}

/** A play, as far as the workflow must know it. */
export interface PlayOutline {
  readonly name: string;
  readonly play: Pick<Play, 'always' | 'anyErrorsFatal' | 'maxFailed'>;
  /** The positions of its hosts in {@link Outline.hosts}, each as the difference from the one before. */
  readonly hosts: readonly number[];
  /** The sizes of its batches. */
  readonly batches: readonly number[];
  readonly maxFailed?: number | undefined;
  /** The indexes of the steps before which all hosts wait for each other, from 0, and then the number of steps. */
  readonly barriers: readonly number[];
  /** The name of its `undo`, if it has one. */
  readonly undo?: string | undefined;
  /** Whether its tasks are known only with the facts of the hosts. */
  readonly needsFacts: boolean;
  /** Whether its templates may read `ansible_play_hosts`, so that each slice must know the failed hosts of all slices. */
  readonly needsFailedHosts?: boolean;
  /** Set for the first play of a span. */
  readonly span?: Span | undefined;
}

/** A run, as the first worker has planned it. */
export interface Outline {
  readonly ticket: string;
  /** Only for a large ticket: what the activities get in its place. */
  readonly ticketName?: string | undefined;
  readonly hosts: readonly string[];
  /** The queue of the workflow. */
  readonly queue?: string;
  readonly queues: readonly string[];
  /** For each host, the position of its queue. */
  readonly zones: readonly number[];
  readonly plays: readonly PlayOutline[];
  readonly forks: number;
  readonly isCheck: boolean;
}

/** The ticket as activities get it. */
export const ticketName = (outline: Outline): string => outline.ticketName ?? outline.ticket;

/** The hosts of a play, as positions in {@link Outline.hosts}. */
export function positionsOf({ hosts }: PlayOutline): readonly number[] {
  let at = 0;
  return hosts.map((step) => {
    at += step;
    return at;
  });
}

/** A play on a slice of its hosts. `survey` only looks for tasks that tie hosts together. */
export interface SliceWork {
  readonly kind: 'steps' | 'undo' | 'survey';
  readonly play: number;
  readonly hosts: readonly string[];
  readonly steps?: readonly [number, number] | undefined;
  readonly mayFail?: number | undefined;
  /** For a play with `needsFailedHosts`. */
  readonly removed?: readonly string[];
  /** Whether another slice has the first host of the play. */
  readonly isRest?: boolean;
}

/** The plays of a {@link Span}, on all their hosts. */
export interface SpanWork {
  readonly kind: 'span';
  readonly play: number;
  readonly end: number;
  readonly removed: readonly string[];
  readonly reached: readonly string[];
  readonly isOver: boolean;
}

/** The input of an activity. */
export interface Part {
  readonly version: number;
  readonly ticket: string;
  /** Unique in the run. */
  readonly number: number;
  readonly work: SliceWork | SpanWork;
  /** In check mode: the hosts that earlier plays would change. */
  readonly drifted: readonly string[];
  /** How many parts share the room of the history. */
  readonly share: number;
  /** The events of the workflow since the last part, for clients. */
  readonly events: readonly RunEvent[];
}

/** The result of an activity. */
export interface PartResult {
  /** The hosts that later plays must not use. */
  readonly failed: readonly string[];
  /** The failed hosts that don't count, because of `ignoreUnreachable`. */
  readonly ignored?: readonly string[] | undefined;
  readonly unfinished: readonly string[];
  /** The hosts of the part that have never answered. */
  readonly unreached: readonly string[];
  readonly drifted: readonly string[];
  readonly exitCode: number;
  readonly tags: { readonly known: readonly string[]; readonly hasSeenTasks: boolean };
  readonly isOver?: boolean | undefined;
  readonly mistake?: string | undefined;
  /** What a survey has found. */
  readonly tie?: string | undefined;
  /** The last events. */
  readonly chunk?: Chunk;
}

/** Why a run has stopped, or did not begin. The chunk has the whole errors. */
export interface Failure {
  readonly exitCode: number;
  readonly error?: Pick<EventError, 'kind' | 'what' | 'where' | 'why' | 'next'>;
  readonly chunk?: Chunk;
  /** The last events of the workflow. */
  readonly events?: readonly RunEvent[];
}

/** By host and task: how a task that must not be repeated has ended, or that it has begun. */
export type Outcomes = Record<string, Record<string, string>>;

/** The activities of a worker. */
export interface Activities {
  tsPlayPlan(submission: Submission, queue: string): Promise<{ outline: Outline; chunk: Chunk }>;
  /** Shows that a queue has a worker with the same project. */
  tsPlayCheck(ticket: string): Promise<void>;
  tsPlayPart(part: Part): Promise<PartResult>;
}

/** The error for a queue that nobody serves. Clients complete the command. */
export function noWorker(queue: string): Pick<EventError, 'kind' | 'what' | 'next'> {
  return {
    kind: 'input',
    what: `no worker serves the task queue "${queue}"`,
    next: `start one in a checkout of the project: ts-play worker --temporal ADDRESS${queue === DEFAULT_QUEUE ? '' : ` --queue ${queue}`}`,
  };
}

/** The error for work that one worker must do, on hosts that no single one serves. */
export function acrossZones(
  why: string,
  queues: readonly string[],
): Pick<EventError, 'kind' | 'what' | 'next'> {
  return {
    kind: 'input',
    what: `${why}, so it needs one worker, but its hosts have the task queues ${queues.join(', ')}`,
    next: `run each zone by itself with --limit, or all on a worker that reaches them: -e ${QUEUE_VARIABLE}=NAME`,
  };
}
