import type { HostView } from '../../lib/index.ts';
import type { HaproxyVars } from '../domain/settings/haproxy.ts';
import { secondsOf } from './lint.ts';

/** HAProxy stores a time in milliseconds, as a signed 32-bit integer. */
const MAX_SECONDS = (2 ** 31 - 1) / 1000;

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
 * time in days, or a time that would exceed the limit, is not multiplied.
 */
export function hardStopAfter({ haproxy_hard_stop_after: time }: HaproxyVars, position: number): string {
  const [, number, unit] = /^(\d+)(us|ms|s|m|h)$/.exec(time) ?? [];
  if (number === undefined || secondsOf(time) * (position + 1) > MAX_SECONDS) return time;
  return `${Number(number) * (position + 1)}${unit}`;
}
