import type { QueueFigures } from '../client/figures.ts';
import { SCENARIOS, type Scenario } from '../scenarios.ts';
import { length, type RunRecord, runName, seconds } from './record.ts';

/** The milliseconds for which a failed broker's exclusive queues may block their exchange, beyond the limits. */
const FANOUT_ALLOWANCE = 60_000;

/**
 * The time limits of a run.
 * @param given the parameter `max_delay`
 * @param isFast whether the brokers have `rabbit_failover: fast`
 */
export function limitsOf(
  scenario: Scenario,
  given: number | undefined,
  isFast: boolean,
): Pick<RunRecord, 'maxDelay' | 'maxWaitAfter'> {
  const delay = given ?? (scenario.partition && !isFast ? undefined : scenario.maxDelay);
  const wait = given ?? (isFast ? scenario.maxWaitAfter : undefined);
  return {
    ...(delay !== undefined && { maxDelay: delay * 1000 }),
    ...(wait !== undefined && scenario.maxWaitAfter !== undefined && { maxWaitAfter: wait * 1000 }),
  };
}

/** A publisher sends nothing while it is disconnected or blocked, so its wait for a confirm is a delay too. */
export function delayOf({ delay = 0, outages }: QueueFigures): number {
  return Math.max(delay, ...outages.map(length));
}

/** The longest wait of a queue's clients after the faults have ended, in milliseconds. */
export function waitAfter({ faults }: RunRecord, { waits = [] }: QueueFigures): number {
  const end = Math.max(...faults.map(({ to }) => to));
  return Math.max(0, ...waits.map(({ from, to }) => to - Math.max(from, end)));
}

/** The limits of a run that a queue has exceeded, one clause each. */
export function lateness(record: RunRecord, queue: QueueFigures): readonly string[] {
  const keepsBrokers = SCENARIOS.find(({ name }) => name === record.scenario)?.keepsBrokers;
  const allowance = queue.kind === 'fanout' && !keepsBrokers ? FANOUT_ALLOWANCE : 0;
  const beyond = (what: string, time: number, limit = Infinity) =>
    time <= limit + allowance
      ? []
      : [`${runName(record)}: ${what}, and the limit is ${seconds(limit + allowance)} (see --max-delay)`];
  const [delay, wait] = [delayOf(queue), waitAfter(record, queue)];
  return [
    ...beyond(`a message of the ${queue.kind} queue was ${seconds(delay)} late`, delay, record.maxDelay),
    ...beyond(
      `clients of the ${queue.kind} queue waited ${seconds(wait)} after the fault had ended`,
      wait,
      record.maxWaitAfter,
    ),
  ];
}
