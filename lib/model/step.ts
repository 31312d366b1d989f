import type { Fact } from './fact.ts';
import type { HandoffContext } from './flow/handoff.ts';
import type { HostView, RoleHost } from './host-view.ts';
import type { Change, Pending, Task } from './task.ts';

/** What a step can see and do before it returns tasks. */
export interface StepContext<V> extends HandoffContext {
  /** The play's hosts, in its order, without those that have failed. */
  readonly hosts: readonly RoleHost<V>[];
  /** All hosts that the play's pattern matches, in the inventory's order, also those that a limit, a batch or a failure excludes. */
  readonly playHosts: readonly HostView[];
  readonly check: boolean;
  /** @deprecated Set only by the option `earlierPlan` of a run. A step wants the same with every plan. */
  readonly earlierPlan?: ReadonlyMap<string, readonly Change[]> | undefined;
  /** The earlier tasks that check mode did not apply on a host. In a run there are none. */
  pending(host: string): readonly Pending[];
  /** All hosts of a group, also those outside the play. Empty for an unknown group. */
  group(name: string): readonly HostView[];
  /**
   * Reads a fact from hosts in parallel, also from those outside the play. The result maps host names to values. If a host
   * can't be read, it is missing from the result; a host of the play is also removed from the play.
   */
  query<T>(hosts: readonly { readonly name: string }[], fact: Fact<T>): Promise<ReadonlyMap<string, T>>;
  /** Copies a file from a host to the controller and returns its hex sha256. An interrupted copy leaves no partial file. */
  download(host: { readonly name: string }, path: string, to: string): Promise<string>;
  /** A directory on the controller that is kept between runs. */
  readonly cacheDir: string;
  /** Shows a warning: one sentence without a full stop. It does not change the exit code. */
  warn(text: string): void;
  /** Shows a report: text for people, data for programs. */
  report(report: Report): void;
}

/** Information that a role shows. Must not contain secrets. */
export interface Report {
  readonly title: string;
  /** Shown as it is, with lines of any length. */
  readonly text: string;
  /** The same as plain JSON data. */
  readonly data: unknown;
}

/** Returns the tasks of one host. */
export type Layout<V> = (host: RoleHost<V>) => readonly Task[];

/**
 * One step of a role: it queries facts, then returns a function that gives the tasks of each host. All hosts of the play
 * finish a step before the next one starts, so a step can rely on the changes of the step before it on all hosts.
 */
export type Step<V> = (context: StepContext<V>) => Layout<V> | Promise<Layout<V>>;
