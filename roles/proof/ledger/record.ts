import type { Figures, Period } from '../client/figures.ts';
import type { VipFigures } from './vip.ts';

/** A fault on a host, with its times on the controller's clock. */
export interface FaultRecord extends Period {
  readonly on: string;
  readonly what: string;
}

/** How the cluster recovered after the fault. */
export interface Settled {
  /** When it was healthy, in milliseconds since the epoch; null after a timeout. */
  readonly at: number | null;
  /** Problems that remained, one clause each. */
  readonly reasons: readonly string[];
  /** The repairs in their order, each with its reasons. Empty when the cluster recovered by itself. */
  readonly helped: readonly string[];
}

/** The complete record of a run. */
export interface RunRecord {
  readonly scenario: string;
  readonly title: string;
  readonly run: number;
  /** The version of RabbitMQ, such as `3.10.8`. */
  readonly version: string | null;
  readonly faults: readonly FaultRecord[];
  readonly settled: Settled;
  readonly figures: Figures;
  /** The most milliseconds by which a message may be late, if there is a limit. */
  readonly maxDelay?: number;
  /** The most milliseconds that clients may wait once the fault has ended, if there is a limit. */
  readonly maxWaitAfter?: number;
  readonly vip: VipFigures;
  /** Playbooks of the scenario that failed, with the paths of their logs. */
  readonly failures: readonly string[];
}

/** The name of a run, also of its files: `kill-leader-2`. */
export function runName({ scenario, run }: { readonly scenario: string; readonly run: number }): string {
  return `${scenario}-${run}`;
}

/** The length in milliseconds. */
export function length({ from, to }: Period): number {
  return to - from;
}

/** `1.2 s` */
export function seconds(ms: number): string {
  return `${(ms / 1000).toFixed(1)} s`;
}
