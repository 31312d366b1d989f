import { delayOf, lateness } from './limits.ts';
import { length, type RunRecord, runName } from './record.ts';
import { doubles, doubleWithin } from './vip.ts';

/** A control counts as failed when a publisher got no confirm for this fraction of the fault. */
const UNAVAILABLE_FRACTION = 0.6;

const RETRY_ADVICE =
  ': dead letters are safe only with a policy that has dead-letter-strategy: at-least-once';

/** The figures of a scenario over all its runs. Times are in milliseconds. */
export interface LedgerRow {
  readonly scenario: string;
  readonly title: string;
  readonly runs: number;
  /** Messages on the replicated queues, without those of the control. */
  readonly confirmed: number;
  readonly lost: number;
  readonly duplicated: number;
  readonly unexpected: number;
  /** Each publisher's longest time without a confirm: median and maximum. It excludes the fanout exchange. */
  readonly outage: { readonly p50: number; readonly max: number };
  /** The longest wait for a confirm or a delivery. It excludes the retry loop and the fanout exchange. */
  readonly delay?: number;
  /** The longest delay in the retry loop. */
  readonly retryDelay?: number;
  /** The longest delay through the fanout exchange. */
  readonly fanoutDelay?: number;
  /** The longest time in which no host's kernel had the virtual address. */
  readonly vipGap: number;
  /** The longest time in which nothing answered at the virtual address. */
  readonly frontGap: number;
  readonly holders: {
    /** The most hosts that had the address at the same time. */
    readonly most: number;
    /** Milliseconds on two hosts after the cluster had settled. */
    readonly doubleOnceSettled: number;
  };
  /** From the end of the fault until the cluster was healthy; null when it did not recover. */
  readonly settledAfter: number | null;
  /** Runs after which the cluster did not recover by itself. */
  readonly helped: number;
}

/** The result of the control for one queue. */
export interface ControlRow {
  readonly kind: string;
  readonly confirmed: number;
  readonly lost: number;
  readonly outage: number;
  /** Whether the queue failed, as it must. */
  readonly failed: boolean;
}

/** The result of a proof. */
export interface Ledger {
  readonly rows: readonly LedgerRow[];
  readonly control: readonly ControlRow[];
  /** Reasons why nothing is proven, one clause each. Empty when it is. */
  readonly against: readonly string[];
  /** Repairs that were necessary, one clause each. They lose no messages, but an operator would have to make them. */
  readonly help: readonly string[];
  readonly runs: readonly RunRecord[];
}

/** @param wanted names of the runs that the proof consists of */
export function ledgerOf(wanted: readonly string[], records: readonly RunRecord[]): Ledger {
  const runs = wanted.flatMap((name) => records.find((record) => runName(record) === name) ?? []);
  const missing = wanted.filter((name) => !runs.some((record) => runName(record) === name));
  const scenarios = [...new Set(runs.map(({ scenario }) => scenario))];
  const control = controlRows(runs);
  return {
    rows: scenarios.map((scenario) => rowOf(runs.filter((record) => record.scenario === scenario))),
    control,
    against: [
      ...missing.map((name) => `${name} did not finish`),
      ...runs.flatMap(againstRun),
      ...(control.some(({ failed }) => failed)
        ? []
        : ['the control did not fail, so the other results prove nothing']),
    ],
    help: runs
      .filter(({ settled }) => settled.helped.length > 0)
      .map(
        (record) => `${runName(record)} did not recover by itself: ${record.settled.helped.join('; then ')}`,
      ),
    runs,
  };
}

function rowOf(runs: readonly RunRecord[]): LedgerRow {
  const [first] = runs;
  if (first === undefined) throw new RangeError('a scenario without runs');
  const queues = runs.flatMap(({ figures }) => figures.queues.filter(({ control }) => !control));
  const sum = (of: (queue: (typeof queues)[number]) => number) =>
    queues.reduce((total, queue) => total + of(queue), 0);
  const longest = (...kinds: readonly string[]) =>
    Math.max(0, ...queues.filter(({ kind }) => kinds.includes(kind)).map(delayOf));
  const outages = queues
    .filter(({ kind }) => kind !== 'fanout')
    .flatMap((queue) => queue.outages.map(length))
    .sort((a, b) => a - b);
  const settledAfter = runs.map(afterFault);
  return {
    scenario: first.scenario,
    title: first.title,
    runs: runs.length,
    confirmed: sum(({ confirmed }) => confirmed),
    lost: sum(({ lost }) => lost),
    duplicated: sum(({ duplicated }) => duplicated),
    unexpected: sum(({ unexpected }) => unexpected),
    outage: { p50: median(outages), max: outages.at(-1) ?? 0 },
    delay: longest('quorum', 'mirrored'),
    retryDelay: longest('retry'),
    fanoutDelay: longest('fanout'),
    vipGap: Math.max(...runs.map(({ vip }) => length(vip.gap))),
    frontGap: Math.max(...runs.map(({ figures }) => length(figures.frontGap))),
    holders: {
      most: Math.max(
        1,
        ...runs.flatMap(({ vip }) => doubles(vip.holdings).map(({ holders }) => holders.length)),
      ),
      doubleOnceSettled: Math.max(...runs.map(doubleOnceSettled)),
    },
    settledAfter: settledAfter.includes(null) ? null : Math.max(...settledAfter.map((ms) => ms ?? 0)),
    helped: runs.filter(({ settled }) => settled.helped.length > 0).length,
  };
}

function controlRows(runs: readonly RunRecord[]): readonly ControlRow[] {
  return runs.flatMap(({ figures, faults }) =>
    figures.queues
      .filter(({ control }) => control)
      .map(({ kind, confirmed, lost, outages }) => {
        const outage = Math.max(...outages.map(length));
        const fault = Math.max(0, ...faults.map(length));
        return {
          kind,
          confirmed,
          lost,
          outage,
          failed: confirmed > 0 && (lost > 0 || (fault > 0 && outage >= UNAVAILABLE_FRACTION * fault)),
        };
      }),
  );
}

function againstRun(record: RunRecord): readonly string[] {
  const name = runName(record);
  const { figures, faults, settled, vip, failures } = record;
  const replicated = figures.queues.filter(({ control }) => !control);
  const double = doubleOnceSettled(record);
  return [
    ...replicated.flatMap(({ kind, confirmed, lost, unexpected }) => [
      ...(confirmed === 0 ? [`${name}: no message was confirmed on the ${kind} queue`] : []),
      ...(lost > 0
        ? [
            `${name}: ${lost} of ${confirmed} confirmed messages of the ${kind} queue were lost${kind === 'retry' ? RETRY_ADVICE : ''}`,
          ]
        : []),
      ...(unexpected > 0 ? [`${name}: ${unexpected} messages from the ${kind} queue were never sent`] : []),
    ]),
    ...replicated.flatMap((queue) => lateness(record, queue)),
    ...(faults.length === 0 ? [`${name}: no host recorded a fault`] : []),
    ...failures.map((failure) => `${name}: ${failure}`),
    ...(settled.at === null ? [`${name}: did not settle: ${settled.reasons.join('; ')}`] : []),
    ...(vip.ticks === 0 ? [`${name}: no host recorded the virtual IP`] : []),
    ...(double > 0
      ? [`${name}: two hosts had the virtual IP for ${double} ms after the cluster had settled`]
      : []),
  ];
}

/** How long two hosts had the virtual address after the cluster had settled, in milliseconds. */
function doubleOnceSettled({ settled, vip, figures }: RunRecord): number {
  return settled.at === null ? 0 : doubleWithin(vip.holdings, { from: settled.at, to: figures.to });
}

function afterFault({ faults, settled }: RunRecord): number | null {
  return settled.at === null ? null : Math.max(0, settled.at - Math.max(...faults.map(({ to }) => to)));
}

function median(sorted: readonly number[]): number {
  return sorted[Math.floor((sorted.length - 1) / 2)] ?? 0;
}
