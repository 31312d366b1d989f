%% Resumes at-least-once dead-lettering after the loss of a broker. A short confirm timeout would multiply the messages of a slow queue.
-module(dead_letter_workers).
-export([step/1]).

%% Before 3.13, a worker that first uses a target queue during its election keeps asking the lost leader, until that broker
%% returns. Its restart can duplicate messages, so it happens only when a broker is lost or one of its queues gets a new leader.
%% All versions wait minutes before they resend a rejected message. Age counts the rounds since a broker has left or returned.
step({LostBefore, PeersBefore, Age}) ->
    keep_supervisor(),
    {Lost, Peers} = {lost(), lists:sort(nodes())},
    Lost =/= LostBefore andalso Lost =/= [] andalso restart(fun is_stalled/1),
    lists:member(Age, [2, 5, 8, 12, 20, 35, 59]) andalso restart(fun is_idle/1),
    {Lost, Peers, if Peers =:= PeersBefore -> Age + 1; true -> 0 end}.

%% In RabbitMQ 3.10, the deletion of a queue can end this supervisor for good. Each queue with at-least-once dead-lettering
%% would then crash when it elects its leader here.
keep_supervisor() ->
    whereis(rabbit_fifo_dlx_sup) =:= undefined andalso
        {watchdog_log:add("restarting the supervisor of the dead-letter workers", []), supervisor:restart_child(rabbit_sup, rabbit_fifo_dlx_sup)}.

%% The lost brokers, and the queues whose leader is still recorded there. Only the affected versions have format_status/2.
lost() ->
    case erlang:function_exported(rabbit_fifo_dlx_worker, format_status, 2)
        andalso cluster:members() -- [node() | nodes()] of
        [_ | _] = Nodes -> lists:sort(Nodes ++ [Name || {Name, Node} <- leaders(), lists:member(Node, Nodes)]);
        _ -> []
    end.

leaders() ->
    [Leader || Queue <- rabbit_amqqueue:list(), {_, _} = Leader <- [amqqueue:get_pid(Queue)]].

%% The source queue keeps the unconfirmed messages. On `setup`, a leader starts a worker if it has none.
restart(IsNeeded) ->
    Stalled = [Worker || {_, Worker, _, _} <- supervisor:which_children(rabbit_fifo_dlx_sup), IsNeeded(pending(Worker))],
    Stalled =/= [] andalso begin
        Leaders = leaders(),
        watchdog_log:add("restarting ~b dead-letter workers whose messages wait", [length(Stalled)]),
        [catch supervisor:terminate_child(rabbit_fifo_dlx_sup, Worker) || Worker <- Stalled],
        [ra:cast_aux_command({Name, node()}, {dlx, setup}) || {Name, _} <- Leaders]
    end.

%% A worker does not answer while it tries to connect to the lost broker.
is_stalled(Pending) -> Pending =:= unknown orelse [] =/= [Message || #{rejected := [_ | _]} = Message <- Pending].

%% Whether messages wait although no target has any of them, so that a restart duplicates nothing.
is_idle(Pending) -> is_list(Pending) andalso lists:usort([Sent ++ Confirmed || #{unsettled := Sent, settled := Confirmed} <- Pending]) =:= [[]].

pending(Worker) ->
    try sys:get_status(Worker, 200) of
        {status, _, _, Items} -> [Message || {data, [{"State", #{pendings := All}}]} <- lists:last(Items), Message <- maps:values(All)]
    catch exit:_ -> unknown
    end.
