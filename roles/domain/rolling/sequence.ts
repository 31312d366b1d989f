// The order in which every rolling change treats a host, whether it is a broker or a proxy.

import { block, debug, type PlayError, type Task } from '../../../lib/index.ts';
import { failedError } from '../errors.ts';

/** The tasks of one host in a rolling change, in the order in which they run. */
export interface Phases {
  /** Wait until the service can do without the host. */
  readonly check?: readonly Task[];
  /** Record on the host that a change is unfinished, and move the clients away. */
  readonly drain?: readonly Task[];
  readonly change?: readonly Task[];
  /** Test the host as a client. */
  readonly verify?: readonly Task[];
  /** Return the host to service. */
  readonly resume?: readonly Task[];
  /** Run if `change`, `verify` or `resume` fails. They end with {@link failAfterRollback}. */
  readonly rollback?: readonly Task[];
  /** Remove the record. */
  readonly commit?: readonly Task[];
}

/** Options for the tasks that protect a change, whichever tags have selected it. */
export const ALWAYS = { tags: ['always'] };

export function rollingSequence(phases: Phases): readonly Task[] {
  return [...leaveService(phases), ...returnToService(phases)];
}

/**
 * The sequence around a restart. Without `-v`, text output lists only the restart, a rollback, and the tasks that the phases mark.
 * @param phasesAround returns the phases that contain these tasks
 */
export function restartSequence(
  restart: readonly Task[],
  phasesAround: (change: readonly Task[]) => Phases,
): readonly Task[] {
  const listed = (tasks: readonly Task[] = []) => tasks.map((task) => ({ ...task, isAuxiliary: false }));
  const phases = phasesAround(listed(restart));
  return rollingSequence({ ...phases, rollback: listed(phases.rollback) }).map((task) => ({
    isAuxiliary: true,
    ...task,
  }));
}

/** Marks the tasks that only make a host use its changed files. */
export function asFollowUp(host: string): (task: Task) => Task {
  return (task) => ({ ...task, followUpFor: host });
}

/** The first half of the sequence. */
export function leaveService({ check = [], drain = [] }: Phases): readonly Task[] {
  return [...check, ...drain];
}

/** The second half of the sequence. */
export function returnToService({
  change = [],
  verify = [],
  resume = [],
  rollback = [],
  commit = [],
}: Phases): readonly Task[] {
  return [...block({ tasks: [...change, ...verify, ...resume], rescue: rollback }), ...commit];
}

/** Fails the host with the error that caused the rollback. @param outcome the state of the host afterwards, as one clause */
export function failAfterRollback(outcome: string): Task {
  return failing('report the rollback', (cause) => {
    const summary = [cause?.where.task, cause?.what].filter(Boolean).join(': ');
    return failedError(outcome, {
      why: [summary, cause?.why].filter(Boolean).join('\n'),
      next: cause?.next ?? 'correct the variables or the host, and run this again',
    });
  });
}

/** A task that always fails. In a rescue, `errorOf` gets the error that is being handled. */
export function failing(title: string, errorOf: (rescued?: PlayError) => PlayError): Task {
  return {
    ...debug(title, { title, ...ALWAYS }),
    say(rescued) {
      throw errorOf(rescued);
    },
  };
}
