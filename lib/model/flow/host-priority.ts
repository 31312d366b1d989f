import type { Play } from '../play.ts';

/** For a play whose order is known only at its start: the priority of each host. A higher number goes first. */
export const hostPriorities = new WeakMap<Play, (host: string) => number>();
