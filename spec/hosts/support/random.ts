import { seeded } from '../../inventory/generator.ts';

/** Replaces `Math.random` for the times and the order of faults. `SEED=7` selects another sequence. */
export const random = seeded(Number(process.env['SEED'] ?? 1));
