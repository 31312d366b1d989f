import type { AllowOption } from '../../validation/rules/strict.ts';
import type { StrictCode } from '../../validation/rules/warning-codes.ts';
import type { HostView } from '../host-view.ts';
import type { StepContext } from '../step.ts';
import type { HandoffContext } from './handoff.ts';

/**
 * When a gate is checked: `preflight` is before the run changes anything on any host. The others are in the gate's play: before
 * the first batch, between two batches, after the last one. Check mode changes nothing, so it leaves out the last two.
 */
export type GateMoment = 'preflight' | 'before' | 'between' | 'after';

/** What a gate can see and query. A gate only reads. */
export interface GateContext
  extends Pick<StepContext<unknown>, 'playHosts' | 'group' | 'query' | 'check'>,
    HandoffContext {
  readonly moment: GateMoment;
  /** The hosts of the next batch; in a preflight, all hosts that the play will run on; empty after the last batch. */
  readonly next: readonly HostView[];
  /** The names of the roles and operations that the play runs, without those that `--role` leaves out. */
  readonly roles: readonly string[];
  /** Shows a warning once in a run, without failing the gate. Every run provides it. */
  readonly warn?: ((text: string) => void) | undefined;
  /** @internal Raises a rule. Unless the rule is allowed, it throws, so the gate fails. */
  readonly raise?: ((text: string, code: StrictCode) => void) | undefined;
  /** @internal The controller's cache. */
  readonly cacheDir?: string | undefined;
  /** @internal In a preflight: whether other tasks or roles may change the hosts before the play's self-contained roles. */
  readonly followsOwnTasks?: (() => boolean) | undefined;
}

/** A condition that must hold for the whole play, not for one host: the next batch starts only if it does. */
export interface Gate extends AllowOption {
  /** As in `no network partition`. */
  readonly name: string;
  /** Seconds to wait until the condition holds; it is checked again every 2 seconds. Default 0. */
  readonly within?: number;
  /** When to check it. Default: always in its play, but not in the preflight. */
  readonly at?: readonly GateMoment[];
  /** Returns the reasons why the condition doesn't hold, one sentence each. An empty list means that it holds. */
  check(context: GateContext): Promise<readonly string[]> | readonly string[];
}
