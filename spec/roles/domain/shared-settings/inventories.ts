import type { Values } from '../../rabbit-leftovers/site.ts';

/** Simulated hosts would get a new random cookie in each run. */
export const BASE: Values = { erlang_cookie: 'A1'.repeat(32) };
