import type { HostView } from '../../../lib/index.ts';
import { keepalivedSettings } from '../settings/keepalived.ts';

/** The highest priority of a backup; 255 is for a host that has the address permanently. */
const HIGHEST = 254;

/**
 * The priority of every host: its variable, otherwise 254, 253, … in the play's order of hosts. Includes hosts outside
 * `--limit`, so that a limit changes no priority.
 */
export function priorities(playHosts: readonly HostView[]): ReadonlyMap<string, number> {
  return new Map(
    playHosts.map((host, index) => [
      host.name,
      host.setting(keepalivedSettings, 'keepalived_priority') ?? Math.max(1, HIGHEST - index),
    ]),
  );
}

/** How many hosts have a higher priority than this one. */
export function rankOf(name: string, order: ReadonlyMap<string, number>): number {
  const own = order.get(name) ?? 0;
  return [...order.values()].filter((priority) => priority > own).length;
}
