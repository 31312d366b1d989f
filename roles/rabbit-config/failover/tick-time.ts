import { defineTask, type TaskType } from '../../../lib/index.ts';
import { runActions } from '../../domain/rabbitmq/erlang/ask-erlang.ts';
import { askBroker, type Snapshot } from '../../domain/rabbitmq/facts/snapshot.ts';
import { FIRST_START } from '../../domain/rabbitmq/tasks/restarted.ts';
import { TICK_KEY } from '../partition-files.ts';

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

export const tickTime = defineTask(tickTimeType);

export function hasOtherTickTime(node: Snapshot | undefined, seconds: number): boolean {
  return (node?.live?.tickTime ?? seconds) !== seconds;
}
