import type { Author } from '../../host/lease/apply-record.ts';
import type { InventoryHost } from '../../inventory/inventory.ts';
import type { Gate } from '../../model/flow/gate.ts';
import type { Play } from '../../model/play.ts';
import type { Listener } from '../../model/results/events.ts';
import type { Task } from '../../model/task.ts';
import type { PlayError } from '../../util/errors.ts';
import type { Redactor } from '../../util/secrets/redact.ts';
import type { CodedWarn } from '../../validation/rules/warning.ts';
import type { SharedSteps } from '../converge/shared-steps.ts';
import type { PendingChanges } from '../predict/pending-changes.ts';
import type { PreparedRun } from '../prepare/check-input.ts';
import type { Handoffs } from '../prepare/steps/handoffs.ts';
import type { Omissions, WhyOmitted } from '../prepare/steps/omissions.ts';
import type { PlannedStep } from '../prepare/steps/planned-step.ts';
import type { StepCall } from '../prepare/steps/step-call.ts';
import type { TagBook } from '../prepare/steps/tag-book.ts';
import type { ControllerWrite } from '../sources/writes.ts';
import type { Pool } from './hosts/pool.ts';
import type { OnceRecords } from './once-records.ts';

/** A host, and the `become` of the play that changes it. */
export interface LoginTarget {
  readonly host: InventoryHost;
  readonly become: boolean | string | undefined;
}

/** The state that all plays of a run share. */
export interface Running extends PreparedRun {
  /** The hooks of the features that are called below the level of plays and batches. lib/run/feature.ts describes them. */
  readonly hooks: {
    gate(
      gate: Gate,
      place: readonly string[],
      check: (gate: Gate) => Promise<readonly string[]>,
    ): Promise<readonly string[]>;
    inspect(call: StepCall, warn: CodedWarn): Promise<ReadonlyMap<string, PlayError>>;
    omit(
      plannedStep: PlannedStep,
      tasks: ReadonlyMap<string, readonly Task[]>,
      running: Running,
    ): readonly WhyOmitted[];
  };
  readonly emit: Listener;
  readonly pool: Pool;
  /** The hosts that earlier plays and batches have removed from the current play. */
  readonly removed?: ReadonlySet<string>;
  readonly redactor: Redactor;
  /** Selects tasks by their tags. */
  readonly tags: TagBook;
  readonly omissions: Omissions;
  readonly author: Author;
  /** Ends the whole run with an error, like an interrupt. */
  readonly stop: (error: PlayError) => void;
  /** The last number that was used in the id of a task. */
  readonly ids: { last: number };
  /** The changes that check mode predicted, by host. */
  readonly pendingChanges: (host: string) => PendingChanges;
  /** The warnings about steps and gates that the run has shown. Their code may be called many times. */
  readonly shownWarnings: Set<string>;
  readonly once: OnceRecords;
  /** The values that steps and gates handed on. Each play has its own store. */
  readonly handoffs: Handoffs;
  /** Limits how many hosts work at the same time in all plays together, with `--forks`. */
  readonly forks: { add<T>(work: () => Promise<T>): Promise<T> };
  readonly shared: SharedSteps;
  /** The tasks that may have written files on the controller, in order. */
  readonly controllerWrites: ControllerWrite[];
  /** For each play that has looked ahead before the run's first change: the pool's epoch at that time. */
  readonly lookedAhead: Map<Play, number>;
  /** The branch of `parallel` that runs. It has its own shells, unless this is empty. */
  readonly branch: string;
  /** Whether other processes run other parts of the run. */
  readonly isPart?: boolean;
}
