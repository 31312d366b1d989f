import type { HostView } from '../../lib/index.ts';
import { brokerReader } from '../domain/rabbitmq/erlang/reader.ts';
import { isWatchdogAllowed, type WatchdogOptions } from '../domain/settings/watchdog.ts';
import type { Problem } from './causes.ts';

/** `rejoin` and `clients` are the watchdogs of the releases before 0.3.0. */
type Name = 'watchdog' | 'rejoin' | 'clients';

/** The watchdog of an earlier release may lack the jobs for clients, or watch all addresses. */
interface RunningOptions extends Partial<Omit<WatchdogOptions, 'peers'>> {
  readonly peers: 'all' | readonly string[];
  readonly clients?: boolean;
  readonly version?: string;
}

/** What a broker reports about its watchdog. */
export interface Watchdog {
  readonly scripts: readonly Name[];
  readonly processes: readonly Name[];
  readonly options: RunningOptions | null;
  /** The reason for each broken job. */
  readonly broken: readonly string[];
  /** Its actions and errors, newest first. The time is in seconds since 1970. */
  readonly recent: readonly { readonly time: number; readonly text: string }[];
}

export interface WatchdogFindings {
  readonly problems: readonly Problem[];
  readonly notes: readonly string[];
  /** The brokers whose watchdog completes `pause_minority`, or is still starting. */
  readonly rejoining: readonly string[];
}

export const askWatchdog = brokerReader<[], Watchdog>('watchdog_log:read', {
  name: 'watchdog',
  fresh: true,
})();

const REPAIR = 'run ts-play site.ts --role rabbit-config';
const WEEK = 7 * 24 * 3600;

/** @param proxies with their cluster addresses */
export function watchdogFindings(
  brokers: readonly HostView[],
  proxies: readonly HostView[],
  answers: ReadonlyMap<string, Watchdog | undefined>,
): WatchdogFindings {
  const problems: Problem[] = [];
  const notes: string[] = [];
  for (const host of brokers) {
    const answer = answers.get(host.name);
    if (answer === undefined) continue;
    const { scripts, processes, options, broken, recent } = answer;
    const subject = `the watchdog of ${host.name}`;
    const isWhole = options
      ? options.clients !== false
      : processes.includes('clients') && scripts.every((name) => processes.includes(name));
    if (isWatchdogAllowed(host) && !isWhole)
      problems.push({
        text: `${subject} ${options ? 'lacks most of its jobs' : 'is missing'}`,
        next: REPAIR,
        follows: [`state ${host.name}`],
      });
    for (const reason of broken)
      problems.push({
        text: `${subject} is broken: ${reason}`,
        next: `${REPAIR}; if that does not help, update ts-play or set rabbit_watchdog: false`,
      });
    const peers = options?.peers ?? 'all';
    if (processes.includes('clients')) notes.push(`${subject} is from an earlier release: ${REPAIR}`);
    for (const { name } of proxies.filter(({ address }) => peers !== 'all' && !peers.includes(address)))
      notes.push(`${subject} does not know the proxy ${name}: ${REPAIR}`);
    for (const { time, text } of recent.slice(0, 4).reverse())
      if (time > Date.now() / 1000 - WEEK)
        notes.push(`${subject}, ${new Date(time * 1000).toISOString().replace('.000', '')}: ${text}`);
  }
  const rejoining = [...answers].flatMap(([host, answer]) =>
    !answer || answer.options?.partitions ? host : [],
  );
  return { problems, notes, rejoining };
}
