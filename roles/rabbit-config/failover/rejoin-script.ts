import { createHash } from 'node:crypto';
import { CLOSE_TO_CLIENTS } from '../../domain/rabbitmq/erlang/close-to-clients.ts';
import { BROKER_SERVICE } from '../../domain/rabbitmq/scripts/commands.ts';

/**
 * A broker that was frozen reconnects before it notices that it was alone, so `pause_minority` does not pause it, and its mirrored
 * queues confirm messages that its next restart discards. This loop does what that setting does in any other partition.
 *
 * - It acts only if a majority runs without this node, so that never all nodes restart.
 * - It asks only nodes that are connected but have left this node's Mnesia: none in a healthy cluster, or with Khepri.
 *   Nodes that still boot don't count: two of them may have met each other before they meet this one.
 * - It closes the broker to clients first. A stop alone would do that only after the plugins have stopped.
 * - It does the same when RabbitMQ pauses the node. In a partial partition, that node would confirm until it has stopped. The ports
 *   are opened afterwards, in case the node had already started again when they were closed.
 * - After a pause, RabbitMQ tries once to start. If that fails, the application may never start again in this VM.
 *   An orderly stop of such a VM hangs, so it is halted, after a second for the log.
 */
const LOOP = `
Pauses = fun() -> application:get_env(rabbit, cluster_partition_handling) =:= {ok, pause_minority} end,
IsLeftOut = fun() ->
  yes = mnesia:system_info(is_running),
  Members = mnesia:system_info(db_nodes),
  Apart = [N || N <- Members -- mnesia:system_info(running_db_nodes), lists:member(N, nodes())],
  Booted = [N || N <- Apart, rpc:call(N, rabbit, is_running, [], 2000) =:= true],
  {Views, _} = rpc:multicall(Booted, mnesia, system_info, [running_db_nodes], 2000),
  [] =/= [V || V <- Views, is_list(V), not lists:member(node(), V), 2 * length(V) > length(Members)]
end,
Rejoin = fun() ->
  ${CLOSE_TO_CLIENTS},
  logger:warning("ts-play: the majority has continued without this node, which restarts to join it again"),
  rabbit:stop(),
  rabbit:start()
end,
StartAgain = fun() ->
  logger:warning("ts-play: the broker did not start after its pause, and starts again"),
  Unit = string:lexemes(os:cmd("systemctl show -p Restart,ActiveState ${BROKER_SERVICE}"), "\\n"),
  Restarts = lists:member("Restart=on-failure", Unit) orelse lists:member("Restart=always", Unit),
  case Restarts andalso lists:member("ActiveState=active", Unit) of
    true -> timer:sleep(1000), halt(1);
    false -> rabbit:start()
  end
end,
Look = fun() ->
  true = Pauses(),
  case whereis(rabbit_outside_app_process) of
    undefined ->
      true = rabbit:is_running() andalso IsLeftOut() andalso rabbit:is_running(),
      rabbit_node_monitor:run_outside_applications(Rejoin, false);
    Pause ->
      Ref = monitor(process, Pause),
      ${CLOSE_TO_CLIENTS},
      receive {'DOWN', Ref, _, _, _} -> ok end,
      rabbit:is_running() andalso rabbit_maintenance:resume_all_client_listeners(),
      {stopped, {started, _}} = {rabbit_boot_state:get(), init:get_status()},
      StartAgain()
  end
end,
Watch = fun Again() ->
  receive _ -> ok after 250 -> ok end,
  try Look() catch _:_ -> ok end,
  Again()
end,`;

/** Tells a running loop from that of another release. */
export const LOOP_VERSION = createHash('sha256').update(LOOP).digest('hex').slice(0, 12);

/** Erlang that ends the loop, of any release. A restart that it has begun goes on. */
export const END_LOOP = `case whereis(ts_play_rejoin) of
  undefined -> ok;
  Old -> Gone = monitor(process, Old), exit(Old, kill), receive {'DOWN', Gone, _, _, _} -> ok end
end`;

/** Erlang that starts the loop, in place of one that runs. */
export const START_LOOP = `${LOOP}
${END_LOOP},
Caller = self(),
Loop = spawn(fun() ->
  group_leader(whereis(init), self()),
  process_flag(trap_exit, true),
  put(version, <<"${LOOP_VERSION}">>),
  register(ts_play_rejoin, self()),
  net_kernel:monitor_nodes(true),
  Caller ! {self(), started},
  Watch()
end),
receive {Loop, started} -> ok after 10000 -> error(loop_not_started) end`;

/** The same as a file. */
export const REJOIN_SCRIPT = `%% Managed by ts-play for pause_minority. rabbitmq-env.conf makes the broker run this after its boot.
%% Restarts the broker's application if a majority has continued without this node, for example while it was frozen.${START_LOOP}.
`;
