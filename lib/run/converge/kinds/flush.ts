import { OK } from '../outcome.ts';
import type { Runner } from '../step.ts';

/** `flushHandlers()`. The main loop runs the pending handlers before it, as before a reboot, so nothing is left to do. */
export const flush: Runner<'flush'> = { predict: () => OK, apply: () => OK };
