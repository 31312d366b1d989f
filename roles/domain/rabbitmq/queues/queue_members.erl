%% Removes a node's members from quorum queues and streams. The tools don't work for a node that is down or
%% drained: `rabbitmq-streams delete_replica` of 3.10 refuses it, and `rabbitmq-queues shrink` of 4.3
%% considers its members unstable. The functions that they call work.
-module(queue_members).
-export([remove/2]).

remove(Queues, Node) ->
    [case remove_one(Type, rabbit_misc:r(Vhost, queue, Name), binary_to_atom(Node, utf8)) of
         ok -> ok;
         Error -> error({Name, Error})
     end || #{<<"type">> := Type, <<"vhost">> := Vhost, <<"name">> := Name} <- Queues].

remove_one(<<"quorum">>, {resource, Vhost, queue, Name}, Node) ->
    rabbit_quorum_queue:delete_member(Vhost, Name, Node);
remove_one(<<"stream">>, Stream, Node) ->
    #{name := Id, nodes := Nodes} = type_state(Stream),
    case lists:member(Node, Nodes) andalso rabbit_stream_coordinator:delete_replica(Id, Node) of
        false -> ok;
        {ok, ok, _} -> await_gone(Stream, Node, 80);
        Error -> Error
    end.

await_gone(Stream, Node, Tries) ->
    case lists:member(Node, maps:get(nodes, type_state(Stream))) of
        false -> ok;
        true when Tries > 0 -> timer:sleep(100), await_gone(Stream, Node, Tries - 1);
        true -> replica_is_still_there
    end.

type_state(Name) ->
    {ok, Queue} = rabbit_amqqueue:lookup(Name),
    amqqueue:get_type_state(Queue).
