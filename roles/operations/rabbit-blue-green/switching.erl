%% What blue-green.ts does inside the brokers. Each function that takes a Job starts it.
-module(switching).
-export([move/1, stop_moves/1, add_inlets/1, try_links/1, disconnect/1, amqp_ports/0]).
-import(shovels, [called/2, count/2]).

move(Job) ->
    job:start(Job, fun(#{<<"id">> := Id, <<"bases">> := Bases, <<"queues">> := Queues}) ->
        empty(Id, Bases, Queues, 20)
    end).

%% Dead letters can reach a queue that was emptied before.
empty(_, _, Queues, 0) ->
    Filled = [[" ", called(Vhost, Name), ";"] || [Vhost, Name] <- Queues, count(Vhost, Name) > 0],
    job:fail(["messages keep arriving in", Filled, " a client or a shovel still publishes to this cluster"]);
empty(Id, Bases, Queues, Passes) ->
    shovels:move(Id, Bases, [{Vhost, Name, Vhost, Name, []} || [Vhost, Name] <- Queues]) =:= 0 orelse
        empty(Id, Bases, Queues, Passes - 1).

stop_moves(Job) -> job:start(Job, fun(_) -> shovels:stop() end).

add_inlets(Job) ->
    job:start(Job, fun(_) ->
        [shovels:add_inlet(channels:local(), Vhost, Name)
         || Queue <- rabbit_amqqueue:list(), amqqueue:get_exclusive_owner(Queue) =:= none,
            amqqueue:get_type(Queue) =/= rabbit_stream_queue,
            {resource, Vhost, _, Name} <- [amqqueue:get_name(Queue)], count(Vhost, Name) > 0],
        channels:disconnect()
    end).

%% Logs in to each node and to each virtual host once.
try_links(Job) ->
    job:start(Job, fun([Bases, Vhosts]) ->
        Links = [{Base, hd(Vhosts)} || Base <- Bases] ++ [{hd(Bases), Vhost} || Vhost <- Vhosts],
        job:each(fun try_link/1, lists:usort(Links))
    end).

try_link({Base, Vhost}) ->
    {Connection, _} = channels:connect(channels:uris([Base], Vhost), Vhost),
    unlink(Connection),
    amqp_connection:close(Connection).

%% Closes the connections of all protocols that the proxies have not ended: those of HAProxy's old workers,
%% and those past the proxies. When it returns they are gone, so that their unacknowledged messages are
%% ready again. The broker's own shovels stay.
disconnect(_) ->
    Why = "the cluster is being replaced",
    Network = rabbit_networking:connections(),
    Closers = [{Pid, fun() -> rabbit_networking:close_connection(Pid, Why) end} || Pid <- Network] ++
        [{Pid, fun() -> rabbit_connection_tracking:close_connections([One], Why, 0) end}
         || One <- rabbit_connection_tracking:list(), element(8, One) =/= network, Pid <- [element(6, One)],
            not lists:member(Pid, Network), (catch element(1, element(7, One))) =/= 'Direct'],
    Watched = [{Pid, monitor(process, Pid)} || {Pid, _} <- Closers],
    Until = job:now_ms() + 1000,
    [spawn(fun() -> catch Close() end) || {_, Close} <- Closers],
    [receive {'DOWN', Ref, _, _, _} -> ok after max(0, Until - job:now_ms()) -> kill(Pid) end
     || {Pid, Ref} <- Watched].

%% The statistics would list a killed connection for minutes.
kill(Pid) ->
    exit(Pid, kill),
    rpc:call(node(Pid), rabbit_core_metrics, connection_closed, [Pid], 5000).

amqp_ports() ->
    Listeners = prelude:attempt(fun() -> rabbit_networking:node_listeners(node()) end, []),
    [element(6, Listener) || Listener <- Listeners, element(3, Listener) =:= amqp].
