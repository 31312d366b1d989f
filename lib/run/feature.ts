import type { Gate } from '../model/flow/gate.ts';
import type { Task } from '../model/task.ts';
import type { Wrapper } from '../util/compose.ts';
import { compose } from '../util/compose.ts';
import type { PlayError } from '../util/errors.ts';
import type { CodedWarn } from '../validation/rules/warning.ts';
import type { CheckedInput, RunInput } from './prepare/check-input.ts';
import type { PlannedPlay } from './prepare/plan.ts';
import type { WhyOmitted } from './prepare/steps/omissions.ts';
import type { PlannedStep } from './prepare/steps/planned-step.ts';
import type { StepCall } from './prepare/steps/step-call.ts';
import type { BatchResult } from './schedule/batch-loop.ts';
import type { SessionHooks } from './schedule/hosts/session-hooks.ts';
import type { PlayBatch, StepGroup } from './schedule/play-batch.ts';
import type { Running } from './schedule/running.ts';
import type { StepOnHost } from './schedule/step-selection.ts';

// The one way to add to a run. lib/features/index.ts lists the features, and the engine imports none of them.

/** The hooks of a feature, from the largest unit of work to the smallest. All are optional. */
export interface Feature {
  /** Around the checks that need no host. It may pass on another playbook or other options. */
  readonly prepare?: Wrapper<[input: RunInput], CheckedInput>;
  /** Around all plays. Without `next`, no play starts. */
  readonly run?: Wrapper<[running: Running], void>;
  /** Around a play. Its result says whether later plays may start. They must not use the hosts in `removed`. */
  readonly play?: Wrapper<[planned: PlannedPlay, running: Running, removed: Set<string>], boolean>;
  /** Around a gate, whose result is the reasons why it does not hold. `place` is its branch, play and moment. */
  readonly gate?: Wrapper<[gate: Gate, place: readonly string[]], readonly string[]>;
  /** Around a batch of a play. */
  readonly batch?: Wrapper<[batch: PlayBatch], BatchResult>;
  /** Around the steps that the hosts of a batch run without waiting for each other. */
  readonly steps?: Wrapper<[group: StepGroup], void>;
  /** Around a step on one host. Its result is false if the host has failed. `step.use` adds hooks for its tasks. */
  readonly step?: Wrapper<[step: StepOnHost], boolean>;
  /** Examines the tasks that a step has returned, before the run and in it. @returns by host, why they must not run */
  inspect?(call: StepCall, warn: CodedWarn): Promise<ReadonlyMap<string, PlayError>>;
  /** Called for each step of a batch, in order. @returns why a task does not run on a host */
  omit?(
    plannedStep: PlannedStep,
    tasks: ReadonlyMap<string, readonly Task[]>,
    running: Running,
  ): WhyOmitted | undefined;
  /** Called when the run opens a shell on a host. */
  session?(host: string, running: Running): SessionHooks;
  /** Called before the connections end. @param isComplete whether all steps have succeeded; `part` if other processes run some */
  close?(running: Running, isComplete: boolean | 'part'): void | Promise<void>;
}

/** All features of a run, as the engine calls them. */
export type Features = ReturnType<typeof combineFeatures>;

/** The first feature is the outermost: it begins first, and ends last. */
export function combineFeatures(all: readonly Feature[]) {
  const omitting = all.filter((each) => each.omit);
  return {
    prepare: compose(all, 'prepare'),
    run: compose(all, 'run'),
    play: compose(all, 'play'),
    gate: compose(all, 'gate'),
    batch: compose(all, 'batch'),
    steps: compose(all, 'steps'),
    step: compose(all, 'step'),
    async inspect(call: StepCall, warn: CodedWarn): Promise<ReadonlyMap<string, PlayError>> {
      const errors = new Map<string, PlayError>();
      for (const each of all)
        for (const [host, error] of each.inspect ? await each.inspect(call, warn) : [])
          errors.getOrInsert(host, error);
      return errors;
    },
    omit(...given: Parameters<NonNullable<Feature['omit']>>): readonly WhyOmitted[] {
      return omitting.flatMap((each) => each.omit?.(...given) ?? []);
    },
    session: (host: string, running: Running): readonly SessionHooks[] =>
      all.flatMap((each) => each.session?.(host, running) ?? []),
    async close(running: Running, isComplete: boolean | 'part'): Promise<void> {
      for (const each of all.toReversed()) await each.close?.(running, isComplete);
    },
  } satisfies Record<keyof Feature, unknown>;
}

/** Returns the function that gets a feature's state in a run, which `create` makes on first use. */
export function runState<State>(create: (running: Running) => State): (running: Running) => State {
  const states = new WeakMap<Running['pool'], State>();
  return (running) => states.getOrInsertComputed(running.pool, () => create(running));
}
