import type { RunEvent } from '../model/results/events.ts';
import { EXIT, exitCodeOf } from '../model/results/exit-code.ts';
import { PlayError } from '../util/errors.ts';
import { eventError } from './emit.ts';

/** The error that stopped the whole run: the reason of its signal, unless it is only an interrupt. */
export function stopOf(signal: AbortSignal | undefined): PlayError | undefined {
  const reason: unknown = signal?.reason;
  return reason instanceof PlayError && reason.kind !== 'aborted' ? reason : undefined;
}

/** All events of a run that its signal has ended while it was loaded or checked. */
export function unbegunEvents(playbook: string, check: boolean, signal: AbortSignal): readonly RunEvent[] {
  const stop = stopOf(signal);
  const exitCode = stop ? exitCodeOf(stop) : EXIT.aborted;
  return [
    { type: 'run', playbook, check, plays: [] },
    ...(stop ? [{ type: 'error', error: eventError(stop) } as const] : []),
    { type: 'recap', exitCode, durationMs: 0, hosts: {}, interrupted: [] },
  ];
}
