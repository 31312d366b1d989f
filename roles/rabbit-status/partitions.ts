import { few } from '../domain/few.ts';
import { type Health, type QueueHealth, queueTitle } from '../domain/rabbitmq/health/health.ts';
import { describeSplit, splitOf, wayOut } from '../domain/rabbitmq/membership/partition.ts';
import type { Problem } from './causes.ts';
import type { Seen } from './seen.ts';

/** With fewer members, no majority can leave one out. */
const MIN_FOR_MAJORITY = 3;

/** What the status says about a cluster that a partition has left split. */
export interface Partition {
  /** Nodes whose answers are outdated. */
  readonly stale: readonly string[];
  readonly what: string;
  readonly next: string;
}

/** @param health by host */
export function partitionOf(health: ReadonlyMap<string, Health>): Partition | undefined {
  const split = splitOf([...health.values()].filter(({ running }) => running));
  if (split === undefined) return undefined;
  const hosts = new Map([...health].map(([host, { node }]) => [node, host]));
  return { stale: split.stale, what: describeSplit(split), next: wayOut(split, hosts) };
}

/** The partition as the cause of missing replicas and lost redundancy. */
export function partitionProblem({ what, next, stale }: Partition): Problem {
  const nodes = stale.map((node) => `node ${node}` as const);
  return { text: `${what}. ${next}`, next, explains: ['partition', 'brokers', ...nodes] };
}

/** The ways in which this cluster can lose confirmed messages in a partition, one sentence each. */
export function partitionRisks(
  { health, live, checklists, watchdogs }: Seen,
  queues: readonly QueueHealth[],
): readonly string[] {
  const handledBy = (handling: string) =>
    [...health].filter(([host]) => checklists.get(host)?.partitionHandling === handling);
  const unguarded = handledBy('pause_minority')
    .filter(([, { members }]) => members.length >= MIN_FOR_MAJORITY)
    .filter(([, { node }]) => live.some((each) => each.node === node && each.rejoinLoop === null))
    .map(([host]) => host)
    .filter((host) => !watchdogs?.rejoining.includes(host));
  const healing = handledBy('autoheal')
    .filter(([, { members }]) => members.length > 1)
    .map(([host]) => host);
  const mirrored = queues
    .filter(({ type, members }) => type === 'classic' && members.length > 1)
    .map(queueTitle);
  return [
    unguarded.length > 0 &&
      `${unguarded.join(', ')}: a broker that was frozen stays partitioned despite pause_minority, gets clients, and confirms messages that its restart discards; site.ts installs the watchdog to prevent this, without a restart, unless the inventory has rabbit_watchdog: false or rabbit_config_partition_handling: keep`,
    healing.length > 0 &&
      `${healing.join(', ')}: after a network partition, one side restarts and discards the messages that it has confirmed meanwhile (cluster_partition_handling = autoheal); with three or more brokers, set rabbit_config_partition_handling: pause_minority`,
    mirrored.length > 0 &&
      `mirrored queues can lose confirmed messages or hang when only two of the brokers lose contact, and can lose what a frozen broker confirms just as it resumes: ${few(mirrored)}; quorum queues don't: migrate-queues.ts or blue-green.ts`,
  ].filter((text) => text !== false);
}
