%% Where the replicas of a queue are, by its record. No process is asked, so a queue that hangs blocks nothing.
-module(replicas).
-export([messages/2, type/1, leader/1, members/1, mirrors/1, synchronised/1]).

type(Queue) ->
    case catch amqqueue:get_type(Queue) of
        rabbit_quorum_queue -> quorum;
        rabbit_stream_queue -> stream;
        _ -> classic
    end.

%% A node, or null.
leader(Queue) ->
    case amqqueue:get_pid(Queue) of
        {_, Node} -> Node;
        Pid when is_pid(Pid) -> node(Pid);
        _ -> null
    end.

%% Of a quorum queue or a stream. RabbitMQ 4.0 can list a new member twice, until the queue's next tick.
members(Queue) ->
    case catch amqqueue:get_type_state(Queue) of
        #{nodes := Nodes} when is_map(Nodes) -> maps:keys(Nodes);
        #{nodes := Nodes} when is_list(Nodes) -> Nodes -- (Nodes -- lists:usort(Nodes));
        _ -> []
    end.

%% Of a classic queue, without its leader. RabbitMQ 4 has none.
mirrors(Queue) ->
    try [node(Pid) || Pid <- amqqueue:get_slave_pids(Queue), is_pid(Pid)] catch _:_ -> [] end.

synchronised(Queue) ->
    try [node(Pid) || Pid <- amqqueue:get_sync_slave_pids(Queue), is_pid(Pid)] catch _:_ -> [] end.

%% The messages in a quorum queue, with its unconfirmed dead letters; unknown if its leader does not answer.
messages(Queue, Timeout) ->
    case lists:member(leader(Queue), [node() | nodes()])
        andalso (catch ra:local_query(amqqueue:get_pid(Queue), erlang:make_fun(rabbit_fifo, query_messages_total, 1), Timeout)) of
        {ok, {_, Count}, _} -> Count;
        _ -> unknown
    end.
