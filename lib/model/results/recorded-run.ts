import type { RunEvent } from './events.ts';
import type { RunRequest } from './run-request.ts';

/** How a run was started. */
export interface RunStart {
  /** The version of ts-play. */
  readonly program: string;
  /** ISO 8601, in UTC. */
  readonly started: string;
  /** The working directory. */
  readonly folder: string;
  /** The words after `ts-play`, with `***` for secrets. Empty if a program started the run. */
  readonly args: readonly string[];
  /** Without secrets. Earlier releases stored only `args`. */
  readonly request?: RunRequest | undefined;
  /** For a run on Temporal: its server, and the task queue of hosts without a zone. */
  readonly temporal?:
    | { readonly [Name in 'address' | 'namespace' | 'queue']?: string | undefined }
    | undefined;
  /** Whether the run made the changes of a plan. */
  readonly appliesPlan?: boolean | undefined;
  /** If the run applied a plan with a limit of its own: the `started` of that plan. */
  readonly partOfPlan?: string | undefined;
  readonly playbook: string;
  readonly inventory: readonly string[];
  readonly limit?: string | undefined;
  readonly check: boolean;
  /** Only in a plan: the hex sha256 of each file of the playbook, by its path relative to the playbook's folder. */
  readonly sources?: Readonly<Record<string, string>> | undefined;
  /** Only in a plan: the version of the hashes in its `basis`. Default 1. */
  readonly basisVersion?: number | undefined;
  /** Only in a plan: the hash of the code of the ts-play that made it. */
  readonly build?: string | undefined;
  /** Only in a plan: the hash of all variables, and that of the key with which it was made. */
  readonly variables?: { readonly key: string; readonly hash: string } | undefined;
}

/** An event, and when it happened: milliseconds since the run was started. */
export interface RecordedEvent {
  readonly at: number;
  readonly event: RunEvent;
}

/** A run as its journal and its reports describe it. */
export interface RecordedRun {
  readonly start: RunStart;
  /** All events in order. The last one is the recap, unless the run was killed or has not ended. */
  readonly events: readonly RecordedEvent[];
}
