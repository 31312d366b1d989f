export { onAbort, orAborted } from '../util/abort.ts';

/** A listener that ignores output after the signal has aborted, and gives its errors to `abandon` instead of throwing them. */
export function guardedListener(
  listener: ((chunk: Buffer) => void) | undefined,
  stopped: AbortSignal,
  abandon: (reason: unknown) => void,
): (chunk: Buffer) => void {
  return (chunk) => {
    if (stopped.aborted) return;
    try {
      listener?.(chunk);
    } catch (error) {
      abandon(error);
    }
  };
}
