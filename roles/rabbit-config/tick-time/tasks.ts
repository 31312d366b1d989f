import { defineTask, directory, file, type HostView, type Task, type TaskType } from '../../../lib/index.ts';
import { runActions } from '../../domain/rabbitmq/erlang/ask-erlang.ts';
import { askBroker, type Snapshot } from '../../domain/rabbitmq/facts/snapshot.ts';
import { FIRST_START } from '../../domain/rabbitmq/tasks/restarted.ts';
import { type PartitionFiles, TICK_KEY } from '../partition-files.ts';
import { DROP_INS, FAILOVER } from '../paths.ts';
import { foundInDropIn, wantedInDropIn, wantedTickTime } from './wanted.ts';

/**
 * A node with a short tick time drops a quiet node with a long one, so all connected nodes change together. During Erlang's
 * transition period each of them sends ticks at the shorter interval and waits for the longer one. A node alone needs no transition.
 */
const CHANGE = `
Do = fun(Seconds) ->
  {_, []} = rpc:multicall(net_kernel, set_net_ticktime, [Seconds, case nodes() of [] -> 0; _ -> 5 end], 30000),
  Wait = fun Again(Tries) ->
    {Times, _} = rpc:multicall(net_kernel, get_net_ticktime, [], 30000),
    case lists:usort(Times) of
      [Seconds] -> ok;
      _ when Tries > 0 -> timer:sleep(200), Again(Tries - 1);
      _ -> error({tick_times, Times})
    end
  end,
  Wait(450)
end`;

/** The tick time of a running broker and of all nodes that are connected to it. It changes without a restart. */
export const tickTimeType: TaskType<{ readonly seconds: number }, Snapshot> = {
  name: 'rabbit-tick-time',
  title: ({ seconds }) => `connected brokers run with ${TICK_KEY} ${seconds}`,
  claims: ({ seconds }) => ({ 'rabbitmq tick time': String(seconds) }),
  fact: () => askBroker,
  diff: (node, { seconds }, pending) =>
    hasOtherTickTime(node, seconds) && !pending.some(({ claims }) => FIRST_START in claims)
      ? [{ what: TICK_KEY, from: String(node.live?.tickTime), to: String(seconds) }]
      : [],
  apply: ({ seconds }) => runActions(CHANGE, [seconds]),
};

const tickTime = defineTask(tickTimeType);

function hasOtherTickTime(node: Snapshot | undefined, seconds: number): boolean {
  return (node?.live?.tickTime ?? seconds) !== seconds;
}

/** The tasks of each host for `rabbit_failover`. A broker that never had `fast` gets none. */
export function tickTimeTasks(
  hosts: readonly HostView[],
  nodes: ReadonlyMap<string, Snapshot>,
  files: ReadonlyMap<string, PartitionFiles>,
): (host: HostView) => readonly Task[] {
  const isManaged = (host: HostView) =>
    (wantedInDropIn(host) ?? foundInDropIn(files.get(host.name))) !== undefined;
  const secondsOf = (host: HostView) => wantedTickTime(host, files.get(host.name));
  const differing = hosts.filter(
    (host) => isManaged(host) && hasOtherTickTime(nodes.get(host.name), secondsOf(host)),
  );
  return (host) => {
    if (!isManaged(host)) return [];
    const seconds = secondsOf(host);
    const node = nodes.get(host.name)?.node ?? '';
    const acting = differing.find(
      ({ name }) => name === host.name || nodes.get(name)?.live?.up?.includes(node),
    );
    const running = (acting ?? host).name === host.name ? [tickTime({ seconds })] : [];
    // The file is removed last, so that the next run finishes an interrupted change.
    if (wantedInDropIn(host) === undefined) return [...running, file({ path: FAILOVER, state: 'absent' })];
    const content = `# Managed by ts-play for rabbit_failover: fast. All nodes need the same value.\n${TICK_KEY} = ${seconds}\n`;
    return [directory({ path: DROP_INS }), file({ path: FAILOVER, content, mode: '0644' }), ...running];
  };
}
