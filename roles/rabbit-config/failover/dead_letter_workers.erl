%% Resumes at-least-once dead-lettering after the loss of a broker. A short confirm timeout would multiply the messages of a slow queue.
-module(dead_letter_workers).
-export([step/1, idle_queues/1]).

%% Before 3.13, a worker that first uses a target queue during its election keeps asking the lost leader, until that broker
%% returns. Its restart can duplicate messages, so it happens only when a broker is lost or one of its queues gets a new leader.
%% All versions wait minutes before they resend a rejected message. Age counts the rounds since a broker has left or returned.
step({LostBefore, PeersBefore, Age}) ->
    keep_supervisor(),
    {Lost, Peers} = {lost(), lists:sort(nodes())},
    Lost =/= LostBefore andalso Lost =/= [] andalso restart(fun is_stalled/1),
    lists:member(Age, [2, 5, 8, 12, 20, 35, 59]) andalso restart(fun is_idle/1),
    {Lost, Peers, if Peers =:= PeersBefore -> Age + 1; true -> 0 end}.

%% The deletion of a queue can end this supervisor for good, with the workers of all other queues. Each queue with at-least-once
%% dead-lettering would then keep its dead letters, and crash when it elects its leader here.
keep_supervisor() ->
    whereis(rabbit_fifo_dlx_sup) =:= undefined andalso begin
        watchdog_log:add("restarting the supervisor of the dead-letter workers", []),
        supervisor:restart_child(rabbit_sup, rabbit_fifo_dlx_sup),
        start_missing()
    end.

%% On `setup`, a leader starts a worker if it has none.
start_missing() ->
    [ra:cast_aux_command({Name, node()}, {dlx, setup}) || {Name, _} <- leaders()].

%% The lost brokers, and the queues whose leader is still recorded there. Only the affected versions have format_status/2.
lost() ->
    case erlang:function_exported(rabbit_fifo_dlx_worker, format_status, 2)
        andalso cluster:members() -- [node() | nodes()] of
        [_ | _] = Nodes -> lists:sort(Nodes ++ [Name || {Name, Node} <- leaders(), lists:member(Node, Nodes)]);
        _ -> []
    end.

leaders() ->
    [Leader || Queue <- rabbit_amqqueue:list(), {_, _} = Leader <- [amqqueue:get_pid(Queue)]].

%% The source queue keeps the unconfirmed messages.
restart(IsNeeded) ->
    Stalled = [Worker || {_, Worker, _, _} <- supervisor:which_children(rabbit_fifo_dlx_sup), IsNeeded(pending(Worker))],
    Stalled =/= [] andalso begin
        watchdog_log:add("restarting ~b dead-letter workers whose messages wait", [length(Stalled)]),
        [catch supervisor:terminate_child(rabbit_fifo_dlx_sup, Worker) || Worker <- Stalled],
        start_missing()
    end.

%% A worker does not answer while it tries to connect to the lost broker.
is_stalled(Pending) -> Pending =:= unknown orelse [] =/= [Message || #{rejected := [_ | _]} = Message <- Pending].

%% Whether messages wait although no target has any of them, so that a restart duplicates nothing.
is_idle(Pending) -> is_list(Pending) andalso lists:usort([Sent ++ Confirmed || #{unsettled := Sent, settled := Confirmed} <- Pending]) =:= [[]].

%% The queues led by these nodes whose dead letters no target has accepted.
idle_queues(Nodes) ->
    [Queue || Node <- Nodes, {_, Worker, _, _} <- prelude:attempt(fun() -> supervisor:which_children({rabbit_fifo_dlx_sup, Node}) end, []),
              #{queue_ref := Queue, pendings := All} <- [state(Worker)], is_idle(maps:values(All))].

pending(Worker) ->
    case state(Worker) of unknown -> unknown; State -> maps:values(maps:get(pendings, State, #{})) end.

state(Worker) ->
    try sys:get_status(Worker, 200) of
        {status, _, _, Items} -> hd([State || {data, [{"State", #{} = State}]} <- lists:last(Items)] ++ [#{}])
    catch exit:_ -> unknown
    end.
