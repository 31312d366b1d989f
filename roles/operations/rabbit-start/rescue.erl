%% Runs on a stale node. Empties each queue that this node leads and whose content its restart would discard:
%% the other side has another leader for it, or does not have it. A message is acknowledged here only after
%% its confirm there, so an interrupted move can be repeated.
-module(rescue).
-export([messages_to/1]).

%% Name is that of a node on the side that is kept.
messages_to(Name) ->
    Kept = binary_to_atom(Name, utf8),
    net_adm:ping(Kept) =:= pong orelse fail(["no connection to ", Name, ": repair the network first"]),
    [{ok, _} = erpc:call(Node, application, ensure_all_started, [amqp_client]) || Node <- [node(), Kept]],
    [move(Kept, Queue) || Queue <- rabbit_amqqueue:list(), replicas:leader(Queue) =:= node(),
                          amqqueue:get_exclusive_owner(Queue) =:= none,
                          not survives(theirs(Kept, amqqueue:get_name(Queue)))].

theirs(Kept, Name) ->
    case erpc:call(Kept, rabbit_amqqueue, lookup, [Name]) of
        {ok, Queue} -> Queue;
        _ ->
            try erpc:call(Kept, rabbit_amqqueue, not_found_or_absent_dirty, [Name]) of
                {absent, Queue, _} -> Queue;
                not_found -> none
            catch error:{exception, undef, _} ->
                % RabbitMQ 3.8 does not export that function.
                hd(erpc:call(Kept, mnesia, dirty_read, [rabbit_durable_queue, Name]) ++ [none])
            end
    end.

survives(none) -> false;
survives(Queue) ->
    case replicas:type(Queue) of
        classic -> replicas:leader(Queue) =:= node();
        _ -> lists:member(node(), replicas:members(Queue))
    end.

move(Kept, Queue) ->
    {resource, Vhost, queue, Name} = amqqueue:get_name(Queue),
    with_channel(node(), Vhost, fun(From) ->
        case take(From, Name, 100) of
            [] -> ok;
            First -> with_channel(Kept, Vhost, fun(To) ->
                refuse_overflow(Kept, Queue, target(Kept, Queue)),
                amqp_channel:call(To, {'confirm.select', false}),
                confirms:track(To),
                amqp_channel:register_return_handler(To, self()),
                Count = pump(First, From, To, Queue),
                logger:warning("ts-play: moved ~b messages of ~ts to ~s", [Count, title(Queue), Kept])
            end)
        end
    end).

%% A direct connection needs no port and no password.
with_channel(Node, Vhost, Use) ->
    {ok, Local} = amqp_uri:parse("amqp://"),
    case amqp_connection:start(setelement(5, setelement(4, Local, Vhost), Node)) of
        {ok, Connection} ->
            try {ok, Channel} = amqp_connection:open_channel(Connection), Use(Channel)
            after catch amqp_connection:close(Connection, 5000)
            end;
        _ -> fail([atom_to_list(Node), " does not serve the vhost ", Vhost, ": rabbitmqctl add_vhost creates it"])
    end.

target(Kept, Queue) ->
    Name = amqqueue:get_name(Queue),
    theirs(Kept, Name) =:= none andalso erpc:call(Kept, rabbit_amqqueue, declare,
        [Name, amqqueue:is_durable(Queue), amqqueue:is_auto_delete(Queue), amqqueue:get_arguments(Queue), none,
         prelude:actor()]),
    Found = theirs(Kept, Name),
    (Found =:= none orelse survives(Found)) andalso fail(["the other side can't declare ", title(Queue)]),
    Found.

refuse_overflow(Kept, Ours, Target) ->
    [fail(["the messages of ", title(Ours), " would exceed its ", Key, ": consume some, or raise the limit"])
     || {Key, Item} <- [{<<"max-length">>, messages}, {<<"max-length-bytes">>, message_bytes}],
        Argument <- [rabbit_misc:table_lookup(amqqueue:get_arguments(Target), <<"x-", Key/binary>>)],
        Limit <- [rabbit_policy:get(Key, Target) | [N || {_, N} <- [Argument]]], is_integer(Limit),
        amount(node(), Ours, Item) + amount(Kept, Target, Item) > Limit].

amount(Node, Queue, Item) ->
    case erpc:call(Node, rabbit_amqqueue, info, [Queue, [Item]]) of [{_, N}] when is_integer(N) -> N; _ -> 0 end.

take(_, _, 0) -> [];
take(From, Name, Left) ->
    case amqp_channel:call(From, {'basic.get', 0, Name, false}) of
        {'basic.get_empty', _} -> [];
        {Ok, Message} -> [{element(2, Ok), Message} | take(From, Name, Left - 1)]
    end.

pump([], _, _, _) -> 0;
pump(Batch, From, To, Queue) ->
    {resource, _, queue, Name} = amqqueue:get_name(Queue),
    [ok = amqp_channel:call(To, {'basic.publish', 0, <<>>, Name, true, false}, without_copies(Message))
     || {_, Message} <- Batch],
    IsConfirmed = confirms:are_positive(To, 120),
    IsReturned = receive {{'basic.return', _, _, _, _}, _} -> true after 0 -> false end,
    (IsReturned orelse not IsConfirmed) andalso fail(["the other side did not take the messages of ", title(Queue)]),
    ok = amqp_channel:call(From, {'basic.ack', element(1, lists:last(Batch)), true}),
    length(Batch) + pump(take(From, Name, 100), From, To, Queue).

%% The default exchange would route by the header CC again.
without_copies({amqp_msg, Properties, Body}) when is_list(element(4, Properties)) ->
    {amqp_msg, setelement(4, Properties, lists:keydelete(<<"CC">>, 1, element(4, Properties))), Body};
without_copies(Message) -> Message.

title(Queue) ->
    {resource, Vhost, queue, Name} = amqqueue:get_name(Queue),
    [Name, " (vhost ", Vhost, ")"].

fail(Parts) -> error(unicode:characters_to_list(Parts)).
