import { type HostView, inputError } from '../../../lib/index.ts';
import { joinSettings } from './rabbitmq/join.ts';

/** What `rabbit_failover: fast` sets. A variable that is set explicitly overrides its value here. */
export const FAST = {
  /** In seconds. Brokers give up a silent node after 1 to 1.25 times this. */
  tickTime: 3,
  /**
   * Seconds for a handshake between nodes. One that outlasts the tick time ends in a connection that is dropped at once, which can
   * leave Erlang's `global` out of step, and a returning broker waiting for it forever.
   */
  setupTime: 2,
  /** In milliseconds. Quorum queues must have a new leader before clients reconnect, or those wait for the old one. */
  pollInterval: 500,
  haproxy: { haproxy_check_timeout: '1s', haproxy_timeout_connect: '1s' },
} as const;

/** The name of the brokers' drop-in file with the tick time. */
export const FAILOVER_FILE = '50-ts-play-failover.conf';

export function hasFastFailover({ setting }: Pick<HostView, 'setting'>): boolean {
  return setting(joinSettings, 'rabbit_failover') === 'fast';
}

/** The script of the client watchdog before 0.3.0. */
export const CLIENT_WATCHDOG = '/etc/rabbitmq/ts-play-clients.erl';

/** @throws PlayError `input` if only some of these hosts have fast failover */
export function refuseMixedFailover(hosts: readonly HostView[]): void {
  const fast = hosts.find(hasFastFailover);
  const other = hosts.find((host) => !hasFastFailover(host));
  if (fast === undefined || other === undefined) return;
  throw inputError(`rabbit_failover is fast for ${fast.name}, but not for ${other.name}`, {
    why: 'brokers need the same tick time, and clients wait for the slowest check of brokers and proxies',
    next: 'set rabbit_failover once, in the variables of the group all',
  });
}
