import type { Script } from '../../util/sh.ts';
import type { Care } from './snapshot.ts';

export interface KeptPath {
  readonly path: string;
  readonly care: Care;
  /** If the path is a link, the change is made to its target. */
  readonly follows: boolean;
}

export interface KeptValue {
  /** Letters and digits that identify it. */
  readonly key: string;
  readonly name: string;
  readonly read: Script;
  readonly restore: Script;
  readonly isSecret: boolean;
}

/** What one batch of changes touches. */
export interface Entry {
  /** Letters and digits; unique in its run. */
  readonly name: string;
  readonly paths: readonly KeptPath[];
  readonly values: readonly KeptValue[];
}

/** The file `run`. */
export interface StoredRun {
  readonly version: number;
  readonly id: string;
  readonly playbook: string;
  readonly who: string;
  /** An ISO time. */
  readonly since: string;
  /** What has protected the run's changes, in words. Undo lacks that, so it refuses the run. */
  readonly guard?: string | undefined;
  /** Whether `force` may do without the guard: it is the user's own, and no role of ts-play depends on it. */
  readonly isOwnGuard?: boolean | undefined;
  /** Whether a play has changed only some hosts at a time. */
  readonly isRolling?: boolean | undefined;
}

export interface StoredHandler {
  readonly name: string;
  readonly script: string;
  readonly timeLimit?: number | undefined;
  readonly oneAtATime?: string | undefined;
  /** The paths and the names of the values of the tasks that notify it. */
  readonly things?: readonly string[];
}

/** The file `ENTRY.about`. It has no secret. */
export interface About {
  /** The title of the first task, and how many there are. */
  readonly title: string;
  readonly count: number;
  readonly values: readonly Readonly<Record<'key' | 'name' | 'read' | 'restore', string>>[];
  readonly handlers: readonly StoredHandler[];
  /** Restarts and reloads by tasks. They count as handlers of this entry and of all earlier entries. */
  readonly repeats?: readonly StoredHandler[];
  /** Like those of a handler, for all tasks; only if there is a handler. */
  readonly things?: readonly string[];
  /** The paths of each task; only if there are several tasks, and one has several paths. */
  readonly tasks?: readonly (readonly string[])[];
  /** What can't be taken back. */
  readonly lost: readonly string[];
}
