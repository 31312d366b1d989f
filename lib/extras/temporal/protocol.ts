// What clients, workflows and workers send each other. Temporal stores all of it, so it has no secrets and no contents of files.

import type { Play } from '../../model/play.ts';
import type { RecordPlace } from '../../model/resources/undo.ts';
import type { EventError, RunError, RunEvent } from '../../model/results/events.ts';
import type { RunRequest } from '../../model/results/run-request.ts';
import type { ClaimOrder, ClaimResult, Stamps } from './claims.ts';
import type { Ranges } from './ranges.ts';

/** The version of these formats. */
export const VERSION = 1;
/** The version of a part and its result. 2 has added the notes and the work `leftovers`, and 3 the claims. */
export const PART_VERSION = 3;
export const WORKFLOW = 'tsPlay';
export const DEFAULT_QUEUE = 'ts-play';
/** The host variable that names a task queue. */
export const QUEUE_VARIABLE = 'ts_play_queue';
/** The signal with a {@link Chunk}. */
export const EVENTS = 'events';
/** The signal with a {@link Page}. */
export const PAGE = 'page';
/** The signal and the query with the {@link Outcomes} of an attempt that has lost its activity. */
export const LATE = 'late';
/** The signal in which a client stores each {@link UnsentRecord} of the checkpoints. */
export const RECORDS = 'records';
/** The type of failures whose detail is a {@link Failure}. */
export const FAILURE = 'TsPlayFailure';
/** The type of the failure with which a worker hands work back, because it has other code. */
export const OTHER_CODE = 'OtherCode';
/** So often the first activities of a run are offered to workers with other code. Then the run is refused. */
export const START_OFFERS = 12;
/** The query for the packed {@link Ticket} or a page of it, and how the name begins that parts have in place of a large one. */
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

/** A survey has found `withResult` in a project whose callbacks need one process. The span includes all later plays. */
export const RESULT_AFFINITY = 'has tasks that depend on the result of another';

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
  /** The packed names of the hosts in the client's inventory. */
  readonly hostNames?: string;
  /** Default: that of the first worker. */
  readonly fingerprint?: Fingerprint;
  /** The packed digests of the tasks, as the client has evaluated them. */
  readonly values?: string | undefined;
  readonly environment?: EnvironmentDigest;
  /** The public key for the texts of events. Default: that of the first worker. */
  readonly key?: string;
  /** The queue of hosts that name none. Default: the queue of the workflow. */
  readonly defaultQueue?: string;
  /** The hosts of a slice. */
  readonly slice?: number | undefined;
  readonly workerTimeout?: number | undefined;
  /** For a resumed run: its {@link Finished} roles, packed. */
  readonly finished?: string | undefined;
  /** For each play, the hosts that have failed in it. With `serial`, they go first. */
  readonly failedInPlays?: readonly (readonly string[])[] | undefined;
}

/** The hosts on which an earlier run has finished a role, each as often as it did. */
export type Finished = readonly (readonly [play: string, role: string, hosts: readonly string[]])[];

/** What the source code shows about the functions that run only with a host. Each text is a clause with a file and a line. */
export interface CodeTraits {
  /** Whether the project's own files call `withResult`. */
  readonly hasCallbacks?: boolean;
  readonly sharedWrite?: string | undefined;
  readonly workerFeature?: string | undefined;
}

/** Keyed hashes of the environment variables of a process. */
export interface EnvironmentDigest {
  /** Identifies the key. */
  readonly key: string;
  /** By a hash of the name. */
  readonly variables: Readonly<Record<string, string>>;
}

/** What the playbook has read while the first worker loaded it. */
export interface Inputs {
  /** The start of the run, in seconds since 1970. */
  readonly epoch?: number | undefined;
  /** The readings of the clock, by phase, file and line. */
  readonly times: Readonly<Record<string, readonly number[]>>;
  /** The file and line of a value that no other process can compute, such as a random one. */
  readonly unrepeatable?: string | undefined;
  /** A hash of these variables and of the output of programs. Missing if only the clock is shared. */
  readonly environment?: {
    readonly variables: readonly string[];
    readonly salt: string;
    readonly hash: string;
  };
  /** The environments of the client and of the first worker, for variables that are read later. */
  readonly client?: EnvironmentDigest | undefined;
  readonly first?: EnvironmentDigest;
}

/** What a worker needs to load a run. The workflow passes it on packed. */
export interface Ticket extends Pick<Submission, 'request' | 'finished'> {
  readonly fingerprint: Fingerprint;
  readonly key: string;
  /** The queue of hosts that name none. */
  readonly queue: string;
  /** The packed hosts and groups that the run started with. */
  readonly hostList?: string;
  /** The queues that had a worker at the start. */
  readonly queues?: readonly string[];
  readonly code?: CodeTraits;
  /** The packed digests of the tasks, as the first worker has evaluated them. */
  readonly values?: string;
  readonly inputs?: Inputs | undefined;
  /** Set if the worker only relays the connections of a rollback. It loads the playbook only for its connections. */
  readonly rollback?: { readonly needsPlaybook: boolean };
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
  /** Whether the run has reported it at the start. */
  readonly isReported?: boolean;
}

/** A step that may have tasks with `once`. */
export interface OnceStep {
  readonly step: number;
  /** Whether such a task is known to run. */
  readonly isCertain: boolean;
  /** Its name in {@link OnceResults}. Missing in releases in which only the first batch has such tasks. */
  readonly key?: string;
  /** Whether only facts decide if it has such a task, so that the survey of the play can tell. */
  readonly isSurveyed?: boolean;
  /** The hosts to which the step applies, as positions in {@link Outline.hosts}. Default: all hosts of the play. */
  readonly hosts?: Ranges | undefined;
}

/** A play, as far as the workflow must know it. */
export interface PlayOutline {
  readonly name: string;
  readonly play: Pick<Play, 'always' | 'anyErrorsFatal' | 'maxFailed' | 'ignoreUnreachable' | 'allow'>;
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
  /** For the play and for its `undo`. Missing in the outlines of releases without relays. */
  readonly once?: readonly OnceStep[];
  readonly undoOnce?: readonly OnceStep[];
  /** Its hosts to which other hosts delegate tasks, as positions in {@link Outline.hosts}. */
  readonly delegates?: Ranges;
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
  /** The queues of the hosts that belong to no play, but to which tasks are delegated. */
  readonly delegates?: Readonly<Record<string, string>>;
  readonly plays: readonly PlayOutline[];
  readonly forks: number;
  readonly isCheck: boolean;
  readonly isDrift?: boolean | undefined;
  /** Missing before 0.6.0. */
  readonly format?: 2;
  /** Only without `format`: the level of rules with which the recorded run has decided about failures. */
  readonly strict?: boolean | number | undefined;
  /** Whether slices wait for the results of the tasks with `once`. In 0.2.2, they did so only with `strict`. */
  readonly hasOnceBarriers?: boolean;
  /** The upper limit for the default size of a slice. */
  readonly maxSlice?: number;
  /** Set if it was read from pages. */
  readonly paged?: PagedOutline;
}

/** Refers to an outline that the history has as pages. */
export interface PagedOutline {
  readonly id: string;
  readonly pages: number;
}

/** A part of the JSON text of an outline. */
export interface Page {
  readonly version: number;
  readonly id: string;
  readonly index: number;
  readonly text: string;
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

/** By key, whether a task with `once`, or its step, has succeeded. `begun KEY` and `found KEY` mark a step. */
export type OnceResults = Readonly<Record<string, boolean>>;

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
  /** The steps for which this slice runs the tasks with `once`. */
  readonly leads?: readonly number[];
  /** The results of the tasks with `once` in earlier parts of the play. */
  readonly once?: OnceResults | undefined;
  /** Its hosts to which other slices delegate tasks. */
  readonly delegates?: readonly string[];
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

/** Hosts with the same notes about pending handlers and `pruned` blocks. A note is its kind and a hash of its subject. */
export interface HostNotes {
  readonly notes: readonly string[];
  readonly hosts: readonly string[];
}

/** The verdict on what may be left over on some hosts, after all plays. */
export interface LeftoverWork {
  readonly kind: 'leftovers';
  readonly hosts: readonly string[];
  readonly notes: readonly HostNotes[];
  /** Whether all steps of the run have succeeded. */
  readonly isComplete: boolean;
}

/** The input of an activity. */
export interface Part {
  readonly version: number;
  readonly ticket: string;
  /** Unique in the run. */
  readonly number: number;
  readonly work: SliceWork | SpanWork | LeftoverWork;
  /** In check mode: the hosts that earlier plays would change. */
  readonly drifted: readonly string[];
  /** How many parts share the room of the history. */
  readonly share: number;
  /** Whether the run had the claims of its hosts when the part was scheduled. Missing in check mode, and before version 3. */
  readonly claims?: 'none' | 'all' | undefined;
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
  readonly once?: OnceResults | undefined;
  /** The encoded outcome of each host of the part. Missing in releases before 0.2.2. */
  readonly outcomes?: string;
  /** The first errors. Their messages are only in the encrypted events. */
  readonly errors?: readonly Pick<RunError, 'kind' | 'code' | 'host'>[];
  /** Missing if the part has judged the leftovers, as in releases before 0.6.0. */
  readonly notes?: readonly HostNotes[];
  /** Whether its steps have succeeded. A block that keeps access fails its host only afterwards. */
  readonly isComplete?: boolean;
  /** Before its first probes, if it has begun before the claims and has changed nothing. */
  readonly stamps?: Stamps;
  /** The queues of the hosts that it has changed, and that belong to no play. */
  readonly delegates?: Outline['delegates'];
  /** What a survey has found. */
  readonly tie?: string | undefined;
  /** The last events. */
  readonly chunk?: Chunk;
}

/** Why a run has stopped, or did not begin. The chunk has the whole errors. */
export interface Failure {
  readonly exitCode: number;
  readonly error?: Pick<EventError, 'kind' | 'code' | 'what' | 'where' | 'why' | 'next'>;
  readonly chunk?: Chunk;
  /** The last events of the workflow. */
  readonly events?: readonly RunEvent[];
}

/** By host and task: how a task that must not be repeated has ended, or that it has begun. */
export type Outcomes = Record<string, Record<string, string>>;

/** The outline of a run, and its first events. */
export interface Planned {
  readonly outline: Outline;
  readonly chunk: Chunk;
}

/** The activities of a worker. */
export interface Activities {
  tsPlayPlan(
    submission: Submission,
    queue: string,
  ): Promise<{ outline: PagedOutline; chunk: Chunk } | Planned>;
  /** Copies the pages of an earlier history to the current history. */
  tsPlayPages(runId: string, outline: PagedOutline): Promise<void>;
  /** Shows that a queue has a worker with the same project. Workers before 0.2.2 return nothing. */
  tsPlayCheck(ticket: string): Promise<{ readonly hasOtherValues: boolean } | undefined>;
  tsPlayPart(part: Part): Promise<PartResult>;
  tsPlayClaims(order: ClaimOrder): Promise<ClaimResult>;
}

/** The error for a queue that nobody serves. Clients complete the command. */
export function noWorker(queue: string): Pick<EventError, 'kind' | 'what' | 'next'> {
  return {
    kind: 'input',
    what: `no worker serves the task queue "${queue}"`,
    next: `start one in a checkout of the project: ts-play worker --temporal ADDRESS${queue === DEFAULT_QUEUE ? '' : ` --queue ${queue}`}`,
  };
}

/** The warning for a span. */
export function unslicedWarning(plays: readonly Pick<PlayOutline, 'name'>[], why: string): string {
  const names = plays.map(({ name }) => `"${name}"`).join(', ');
  const subject = plays.length === 1 ? `play ${names} runs` : `the plays ${names} run`;
  return `${subject} unsliced on one worker, because ${why}`;
}

/** The queue for a span: with the queue of most of its hosts, the fewest connections are relayed. */
export function commonestQueue(queues: readonly string[]): string | undefined {
  return [...Map.groupBy(queues, String)].sort((one, other) => other[1].length - one[1].length)[0]?.[0];
}

/** The error for a span across zones, in a run of a release without relays. */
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

/** The location of an undo record whose event may not have reached the history. */
export interface UnsentRecord {
  readonly play: string;
  readonly role: string;
  readonly host: string;
  readonly record: RecordPlace;
}

/** Reports the records of a lost worker. Without these events, `ts-play undo` would skip their hosts. */
export function recoveryEvents(records: readonly UnsentRecord[]): readonly RunEvent[] {
  return records.flatMap(({ record, ...step }, index): RunEvent[] => {
    const ref = { ...step, id: `recovered-${index}`, task: 'changes of the lost worker' };
    return [
      { type: 'applying', ...ref, record },
      { type: 'applied', ...ref },
    ];
  });
}
