import type { HostView } from '../../lib/index.ts';
import type { HaproxyVars } from '../domain/settings/haproxy.ts';

/** How many proxies of the play come before this one. */
export function positionOf(name: string, playHosts: readonly HostView[]): number {
  return Math.max(
    0,
    playHosts.findIndex((host) => host.name === name),
  );
}

/**
 * How long connections from before a reload may stay open on a proxy. The second proxy gives them twice the time of the
 * first one, and so on. Otherwise all clients would lose their connections together. HAProxy's limit is 24 days, so a
 * time in days is the same on all proxies.
 */
export function hardStopAfter({ haproxy_hard_stop_after: time }: HaproxyVars, position: number): string {
  const [, number, unit] = /^(\d+)(us|ms|s|m|h)$/.exec(time) ?? [];
  return number === undefined ? time : `${Number(number) * (position + 1)}${unit}`;
}
