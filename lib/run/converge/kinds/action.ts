import { applyChange, predictChange } from '../change.ts';
import type { Runner } from '../step.ts';

/** A task that runs every time. It has no state to verify afterwards. */
export const action: Runner<'action'> = { predict: predictChange, apply: applyChange };
