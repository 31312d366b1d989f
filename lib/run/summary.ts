// The workflow of a run on Temporal uses this file, so it must not import a module of Node.js.
import type { HostResult, RunError, RunEvent } from '../model/results/events.ts';
import { EXIT } from '../model/results/exit-code.ts';

/** The fields that the result of `run`, the last line of `--output json` and the results on Temporal have in common. */
export interface ResultSummary {
  /** As for the command line. */
  readonly exitCode: number;
  /** The outcome of each host of the run. */
  readonly hosts: Readonly<Record<string, Pick<HostResult, 'outcome'>>>;
  /** Why the exit code is not 0. On Temporal, only the first 20 errors. */
  readonly errors: readonly RunError[];
  /** Only on Temporal, which limits the size of a result: how many hosts are missing. Successful hosts are omitted first. */
  readonly omittedHosts?: number;
}

/** The error that an event reports, unless the failure was ignored or rescued. */
export function errorIn(event: RunEvent): RunError | undefined {
  if (event.type === 'gate' && event.reasons.length > 0) {
    const what = `the gate "${event.gate}" of play "${event.play}" does not hold`;
    return { kind: 'failed', code: event.code ?? 'gate-failed', what, why: event.reasons.join('\n') };
  }
  if (!('error' in event) || event.error === undefined || event.error.kind === 'aborted') return undefined;
  const error = { ...event.error, code: event.error.code ?? event.error.kind, host: event.host };
  if (event.type !== 'task') return error;
  return event.status === 'failed' ? { ...error, task: event.task } : undefined;
}

/** The errors of a run. Some exit codes have no error event: an interrupt, drift, and a selection that ends with a warning. */
export function errorsFor(
  exitCode: number,
  reported: readonly RunError[],
  lastWarning: string,
): readonly RunError[] {
  if (exitCode === EXIT.ok) return [];
  if (exitCode === EXIT.aborted)
    return [...reported, { kind: 'aborted', code: 'aborted', what: 'interrupted' }];
  if (reported.length > 0) return reported;
  if (exitCode === EXIT.input) return [{ kind: 'input', code: 'input', what: lastWarning }];
  const what = 'hosts are not in their wanted state, or tasks could not be checked';
  return exitCode === EXIT.failed ? [{ kind: 'failed', code: 'drift', what }] : [];
}
