import type { Fact } from '../../model/fact.ts';
import { sh } from '../../util/sh.ts';

/** The fact of a task that has no state to read. */
export const NO_STATE: Fact<null> = { name: 'nothing', script: sh`:`, guess: '', parse: () => null };
