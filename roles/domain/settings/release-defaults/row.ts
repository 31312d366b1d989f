import type { HostView, RoleSettings, VarsSchema } from '../../../../lib/index.ts';
import type { Misfit } from './misfits.ts';

/** What `site.ts` does to a running cluster when the value changes. */
export const EFFECTS = {
  none: 'no restart or reload',
  requeue: 'no restart or reload; on RabbitMQ 4.0.4 to 4.1.4, requeued messages return to the front',
  policies: 'no restart or reload; updates the policies of the inventory',
  restart: 'restarts the brokers in turn',
  ports: 'restarts the brokers whose private ports were off because of cloud-init',
  reload: 'reloads the proxies',
  both: 'restarts the brokers in turn, and reloads the proxies',
  election: 'reloads the proxies; the virtual IP is unreachable for a few seconds',
  move: 'none with one network; otherwise the virtual IP may change its interface, and be unreachable for a few seconds',
  build: 'compiles it, and restarts the proxies in turn',
} as const;

/** A variable's default in a release. */
export interface Row {
  readonly of: RoleSettings<VarsSchema>;
  readonly variable: string;
  readonly value: unknown;
  readonly effect: keyof typeof EFFECTS;
  /** One clause for the manual. */
  readonly purpose: string;
  readonly misfit?: Misfit;
  /** The hosts that need the same value. */
  readonly sharedBy?: readonly ('brokers' | 'proxies')[];
  /** Whether other variables leave this one without an effect on a host. */
  readonly isUnused?: (host: HostView) => boolean;
}
