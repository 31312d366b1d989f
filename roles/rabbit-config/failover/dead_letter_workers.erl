%% Repairs at-least-once dead-lettering after faults from which RabbitMQ before 3.13 does not recover.
-module(dead_letter_workers).
-export([watch/1, step/1]).

watch(Lost) ->
    timer:sleep(1000),
    watch(try step(Lost) catch _:_ -> Lost end).

%% A worker that first uses a target queue during its election keeps asking the lost leader, until that broker returns.
%% A restart can duplicate messages, so it happens only when a broker is lost or one of its queues gets a new leader.
step(Before) ->
    true = rabbit:is_running(),
    keep_supervisor(),
    Lost = lost(),
    Lost =/= Before andalso Lost =/= [] andalso restart_stalled(),
    Lost.

%% In RabbitMQ 3.10, the deletion of a queue can end this supervisor for good. Each queue with at-least-once dead-lettering
%% would then crash when it elects its leader here.
keep_supervisor() ->
    whereis(rabbit_fifo_dlx_sup) =:= undefined andalso supervisor:restart_child(rabbit_sup, rabbit_fifo_dlx_sup).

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
restart_stalled() ->
    Stalled = [Worker || {_, Worker, _, _} <- supervisor:which_children(rabbit_fifo_dlx_sup), is_stalled(Worker)],
    Stalled =/= [] andalso begin
        Leaders = leaders(),
        logger:warning("ts-play: restarting ~b dead-letter workers after the loss of a broker", [length(Stalled)]),
        [catch supervisor:terminate_child(rabbit_fifo_dlx_sup, Worker) || Worker <- Stalled],
        [ra:cast_aux_command({Name, node()}, {dlx, setup}) || {Name, _} <- Leaders]
    end.

%% A worker does not answer while it tries to connect to the lost broker.
is_stalled(Worker) ->
    try sys:get_status(Worker, 200) of
        {status, _, _, Items} ->
            [] =/= [Message || {data, [{"State", #{pendings := Pending}}]} <- lists:last(Items),
                               #{rejected := [_ | _]} = Message <- maps:values(Pending)]
    catch exit:_ -> true
    end.
