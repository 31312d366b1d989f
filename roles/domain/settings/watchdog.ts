import type { HostView } from '../../../lib/index.ts';
import { joinSettings } from './rabbitmq/join.ts';

/** The script that starts the watchdog after a broker's boot. */
export const WATCHDOG = '/etc/rabbitmq/ts-play-watchdog.erl';

/** The start of the script's first line, with the format. The words `partitions`, `clients`, `proxies` and `TIMER=SECONDS` may follow. */
export const WATCHDOG_HEADER = '%% ts-play watchdog 1:';

/** What the inventory asks of the watchdog. The broker chooses the jobs that its version needs for this. */
export interface WatchdogOptions {
  /** Whether it completes `pause_minority`. */
  readonly partitions: boolean;
  /** The addresses whose connections it closes after `silent` seconds without an answer. */
  readonly peers: readonly string[];
  readonly silent: number;
  /** The seconds after which it deletes the exclusive queues of a lost broker. */
  readonly exclusive: number;
  readonly model: VhostModel;
}

/** The virtual host from which a new one gets its policies, with their names. */
export interface VhostModel {
  readonly vhost: string;
  readonly policy: string;
  readonly companion: string;
  readonly noLimit: string;
  /** The pattern of these policies, before any queue is exempted. */
  readonly pattern: string;
  /** The name and the priority of `policy` in other virtual hosts. */
  readonly copy: string;
  readonly priority: number;
  /** Whether the default queue type becomes `quorum` where no policy mirrors. */
  readonly isTyped: boolean;
}

export function isWatchdogAllowed({ setting }: Pick<HostView, 'setting'>): boolean {
  return setting(joinSettings, 'rabbit_watchdog');
}
