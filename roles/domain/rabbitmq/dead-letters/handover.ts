import { defineTask, lines, type TaskType } from '../../../../lib/index.ts';
import { runActions } from '../erlang/ask-erlang.ts';
import { queueTitle } from '../facts/health.ts';
import { underLock } from '../scripts/commands.ts';
import { idOf, routesOf } from './routes.ts';
import { askDeadLetters, type DeadLetters } from './topology.ts';

/**
 * Moves the leader of one queue after the other, while the queues that dead-letter to it are suspended. A timer on the node of each
 * source resumes it, also if this node fails. The empty settlement changes nothing: it waits behind the dead letters that the leader
 * has got, so they are committed when it is. The member is stopped as in maintenance mode, and comes back as a follower.
 */
const PROGRAM = `
Me = node(),
ProcessOn = fun(Node, V, N) ->
  case rpc:call(Node, rabbit_amqqueue, lookup, [rabbit_misc:r(V, queue, N)], 5000) of
    {ok, Q} -> [P || P <- [amqqueue:get_pid(Q)], is_pid(P) orelse is_tuple(P)];
    _ -> []
  end
end,
NodeOf = fun({_, Node}) -> Node; (Pid) -> node(Pid) end,
Member = fun(F, Id) ->
  case erlang:function_exported(rabbit_quorum_queue, F, 1) of true -> rabbit_quorum_queue:F(Id); false -> ra:F(Id) end
end,
Await = fun Again(IsDone, Left) ->
  IsDone() orelse begin Left > 0 orelse error(no_new_leader), timer:sleep(20), Again(IsDone, Left - 1) end
end,
Suspend = fun(P) ->
  try sys:suspend(P, 15000) catch exit:{timeout, _} -> error({queue_is_busy, P}); exit:_ -> not_running end
end,
Move = fun(V, N, Id, Sources) ->
  Timers = [{P, rpc:call(NodeOf(P), timer, apply_after, [60000, sys, resume, [P]], 5000)} || P <- Sources],
  try
    lists:foreach(Suspend, Sources),
    ra:pipeline_command(Id, rabbit_fifo:make_settle({<<"ts-play">>, self()}, []), make_ref(), low),
    receive {'$gen_cast', {queue_event, _, _}} -> ok; {ra_event, _, _} -> ok after 15000 -> error(no_commit) end,
    Member(stop_server, Id),
    Nodes = lists:usort([Me | lists:map(NodeOf, Sources)]),
    Await(fun() -> not lists:any(fun(Node) -> ProcessOn(Node, V, N) =:= [Id] end, Nodes) end, 1500)
  catch error:Why -> error({Why, V, N})
  after
    [{catch sys:resume(P, 5000), rpc:call(NodeOf(P), timer, cancel, [T], 5000)} || {P, {ok, T}} <- Timers],
    whereis(element(1, Id)) =:= undefined andalso Member(restart_server, Id)
  end
end,
Do = fun(#{<<"routes">> := Routes, <<"moves">> := Moves}) ->
  [Move(V, N, Id, [P || S <- lists:usort(lists:append([lists:nth(I + 1, Routes) || I <- Is])), S =/= N,
      P <- ProcessOn(Me, V, S)])
    || #{<<"vhost">> := V, <<"name">> := N, <<"routes">> := Is} <- Moves,
      {_, Leader} = Id <- ProcessOn(Me, V, N), Leader =:= Me]
end`;

interface Move {
  readonly vhost: string;
  readonly name: string;
  /** The indexes of the routes that end in this queue. */
  readonly routes: number[];
}

/** The sources of each route, and the queues that get dead letters and are led by this node. */
export function movesOf(found: DeadLetters) {
  const routes = routesOf(found);
  const led = new Map(
    found.led.map((queue): [string, Move] => [idOf(queue.vhost, queue.name), { ...queue, routes: [] }]),
  );
  for (const [index, { vhost, sources, targets }] of routes.entries())
    for (const target of targets)
      if (sources.some(({ name }) => name !== target)) led.get(idOf(vhost, target))?.routes.push(index);
  return {
    routes: routes.map(({ sources }) => sources.map(({ name }) => name)),
    moves: [...led.values()].filter((move) => move.routes.length > 0),
  };
}

/**
 * A broker that leads no quorum queue that gets unconfirmed dead letters. They are sent to the leader that the cluster's tables name,
 * and maintenance mode just stops that leader: all are dropped until the tables name the next one.
 */
const handedOverType: TaskType<Record<never, never>, DeadLetters | undefined> = {
  name: 'rabbit-dead-letters-handed-over',
  title: () => 'other brokers lead the queues that get dead letters',
  fact: () => askDeadLetters,
  diff: (found) =>
    (found ? movesOf(found).moves : []).map((queue) => ({
      what: `leader of ${queueTitle(queue)}`,
      from: 'this broker',
      to: 'another',
    })),
  apply: (_want, _changes, found) => lines(underLock, runActions(PROGRAM, found ? [movesOf(found)] : [])),
};

const handedOver = defineTask(handedOverType);

/** To run directly before a broker enters maintenance mode. */
export function deadLettersHandedOver(on?: string) {
  return handedOver({}, { timeLimit: 3600, ...(on !== undefined && { on }) });
}
