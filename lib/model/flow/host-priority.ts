import type { Play } from '../play.ts';

/** A symbol, so that copies of the play have it too. */
export const HOST_PRIORITY = Symbol('host priority');

/** A play whose order is known only at its start. A host with a higher number goes first. */
export type PrioritizedPlay = Play & { readonly [HOST_PRIORITY]?: (host: string) => number };
