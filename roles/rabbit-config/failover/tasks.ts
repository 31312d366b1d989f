import {
  defineTask,
  directory,
  file,
  type RoleHost,
  type StepContext,
  type Task,
} from '../../../lib/index.ts';
import { FIRST_START } from '../../domain/rabbitmq/boot/restarted.ts';
import { brokerWriter } from '../../domain/rabbitmq/erlang/call.ts';
import { askBroker, type Snapshot } from '../../domain/rabbitmq/node/snapshot.ts';
import { hasResource, resource } from '../../domain/resources.ts';
import type { Vars } from '../../domain/settings/rabbitmq/config.ts';
import { type PartitionFiles, TICK_KEY } from '../partition-files.ts';
import { DROP_INS, FAILOVER } from '../paths.ts';
import { detectorAdvice, detectorTasks } from './detector.ts';
import { foundInDropIn, wantedInDropIn, wantedTickTime } from './wanted.ts';

const setTickTime = brokerWriter<[seconds: number]>('broker_config:set_tick_time');

/** The tick time of a running broker and of all nodes that are connected to it. It changes without a restart. */
const tickTime = defineTask<{ readonly seconds: number }, Snapshot>({
  name: 'rabbit-tick-time',
  title: ({ seconds }) => `connected brokers run with ${TICK_KEY} ${seconds}`,
  resources: ({ seconds }) => [resource('rabbitmq tick time', String(seconds))],
  fact: () => askBroker,
  diff: (node, { seconds }, pending) =>
    hasOtherTickTime(node, seconds) && !pending.some((each) => hasResource(each, FIRST_START))
      ? [{ what: TICK_KEY, from: String(node.live?.tickTime), to: String(seconds) }]
      : [],
  apply: ({ seconds }) => setTickTime(seconds),
});

function hasOtherTickTime(node: Snapshot | undefined, seconds: number): boolean {
  return (node?.live?.tickTime ?? seconds) !== seconds;
}

/**
 * The tasks for `rabbit_failover`, by host. A broker that never had `fast` gets none. The drop-in file is written first and removed
 * last, so that the next run finishes an interrupted change.
 */
export function failoverTasks(
  { hosts, warn }: Pick<StepContext<Vars>, 'hosts' | 'warn'>,
  nodes: ReadonlyMap<string, Snapshot>,
  files: ReadonlyMap<string, PartitionFiles>,
): ReadonlyMap<string, readonly Task[]> {
  const managed = hosts.filter((host) => wantedInDropIn(host) ?? foundInDropIn(files.get(host.name)));
  for (const text of new Set(managed.flatMap((host) => detectorAdvice(host, files.get(host.name)) ?? [])))
    warn(text);
  const secondsOf = (host: RoleHost<Vars>) => wantedTickTime(host, files.get(host.name));
  const differing = managed.filter((host) => hasOtherTickTime(nodes.get(host.name), secondsOf(host)));
  const tasksOf = (host: RoleHost<Vars>): readonly Task[] => {
    const seconds = secondsOf(host);
    const isFast = wantedInDropIn(host) !== undefined;
    const node = nodes.get(host.name)?.node ?? '';
    // One member changes the tick time of all.
    const acting =
      differing.find((each) => each === host || nodes.get(each.name)?.live?.up?.includes(node)) ?? host;
    const rest = [
      ...detectorTasks(host, files.get(host.name)),
      ...(acting === host ? [tickTime({ seconds })] : []),
    ];
    if (!isFast) return [...rest, file({ path: FAILOVER, state: 'absent' })];
    const content = `# Managed by ts-play for rabbit_failover: fast. All nodes need the same value.\n${TICK_KEY} = ${seconds}\n`;
    return [directory({ path: DROP_INS }), file({ path: FAILOVER, content, mode: '0644' }), ...rest];
  };
  return new Map(managed.map((host) => [host.name, tasksOf(host)]));
}
