import { setImmediate } from 'node:timers/promises';
import { cantWrite, isReaderGone } from '../../report/stream/sink.ts';
import type { PlayError } from '../../util/errors.ts';

/** Stops the work whose output nobody reads any more. */
let stop: (() => void) | undefined;
let failure: Error | undefined;

/** Handles the errors of stdout and stderr. Without a listener they would end the program at once. */
export function watchOutputs(): void {
  // The listener is not added again when the command line is used several times in one process.
  for (const stream of [process.stdout, process.stderr]) stream.off('error', onError).on('error', onError);
}

function onError(this: NodeJS.WriteStream, error: NodeJS.ErrnoException): void {
  if (isReaderGone(error, this)) stop?.();
  else failure ??= error;
}

/**
 * Calls `act` when the program that reads the output has ended, as in `ts-play … | head -1`. As in every program, the next
 * line shows it. Returns a function that ends this.
 */
export function whileRead(act: () => void): () => void {
  stop = act;
  return () => {
    stop = undefined;
  };
}

/**
 * Waits until pipes have taken all output: exiting earlier would lose what their readers have not read yet.
 * @returns an error if output is lost, for example on a full disk
 */
export async function written(): Promise<PlayError | undefined> {
  await Promise.all([flushed(process.stdout), flushed(process.stderr)]);
  // A stream emits its error after the write.
  await setImmediate();
  return failure && cantWrite(failure);
}

async function flushed(stream: NodeJS.WriteStream): Promise<void> {
  if (stream.writableLength === 0 || stream.destroyed) return;
  await new Promise<void>((resolve) => {
    stream.on('error', () => resolve());
    stream.write('', () => resolve());
  });
}
