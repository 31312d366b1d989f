import { file, line, type Task } from '../../../lib/index.ts';
import { FAST } from '../../domain/failover.ts';
import { ENV, REJOIN } from '../paths.ts';

/**
 * A broker that was frozen reconnects before it notices that it was alone, so `pause_minority` does not pause it. It would then serve
 * outdated queues until somebody restarts it. This process does what that setting does for any other partition. It acts only if
 * a majority runs without this node, so that never all nodes restart. Khepri has no such partitions.
 */
const SCRIPT = `%% Managed by ts-play for rabbit_failover: fast. rabbitmq-env.conf makes the broker run this after its boot.
%% Restarts the broker's application if a majority has continued without this node, for example while it was frozen.
IsLeftOutBy = fun(Node) ->
  Running = rpc:call(Node, mnesia, system_info, [running_db_nodes], 2000),
  is_list(Running) andalso not lists:member(node(), Running) andalso 2 * length(Running) > length(mnesia:system_info(db_nodes))
end,
Restart = fun() -> catch rabbit_maintenance:suspend_all_client_listeners(), rabbit:stop(), rabbit:start() end,
Watch = fun Again() ->
  timer:sleep(250),
  try
    {ok, pause_minority} = application:get_env(rabbit, cluster_partition_handling),
    true = rabbit:is_running(),
    true = lists:any(IsLeftOutBy, rabbit_node_monitor:partitions()),
    logger:warning("ts-play: the majority has continued without this node, which restarts to join it again"),
    rabbit_node_monitor:run_outside_applications(Restart, false),
    timer:sleep(5000)
  catch _:_ -> ok
  end,
  Again()
end,
register(ts_play_rejoin, spawn(Watch)).
`;

const NAME = 'SERVER_ADDITIONAL_ERL_ARGS';
const OPTIONS = `-kernel net_setuptime ${FAST.setupTime} -run file eval ${REJOIN}`;

/** The script, and the line that adds our options to those that an operator has set. The broker also starts without the script. */
export function rejoinTasks(isWanted: boolean): readonly Task[] {
  const ours = { path: ENV, match: `^RABBITMQ_${NAME}=.*${REJOIN}` };
  if (!isWanted) return [line({ ...ours, state: 'absent' }), file({ path: REJOIN, state: 'absent' })];
  return [
    line({
      ...ours,
      line: `RABBITMQ_${NAME}="\${RABBITMQ_${NAME}:-$${NAME}} ${OPTIONS}"`,
      create: true,
    }),
    file({ path: REJOIN, content: SCRIPT, mode: '0644' }),
  ];
}
