import { setImmediate } from 'node:timers/promises';
import { type Script, sh } from '../../lib/util/sh.ts';

/** Holds back those who await `opened`, until somebody calls `open`. */
export class Latch {
  open = (): void => {};
  readonly opened = new Promise<void>((resolve) => {
    this.open = resolve;
  });
}

/** Far more turns of the event loop than a run on simulated hosts needs. */
const TURNS = 200;

/**
 * Lets all other work on simulated hosts get as far as it can: for specs that something does not happen. Such work uses no clock, so
 * the load of the machine does not change the order.
 * @param rank callers with a higher one continue later
 */
export async function othersFirst(rank = 1): Promise<void> {
  for (let turn = 0; turn < rank * TURNS; turn += 1) await setImmediate();
}

/** A latch for a script: it waits while the file exists, and fails after a minute. */
export function whileExists(path: string): Script {
  return sh`n=0; while [ -e ${path} ]; do [ $((n += 1)) -lt 1200 ] || exit 1; sleep 0.05; done`;
}
