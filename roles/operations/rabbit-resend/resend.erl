%% Sends parked messages again. A message leaves the parking queue only when another queue has confirmed it.
-module(resend).
-export([all/2]).

%% Takes only the messages that are parked now, because one that fails again returns. Only is a source queue, or null.
all(Vhost, Only) ->
    {ok, _} = application:ensure_all_started(amqp_client),
    {Connection, Channel} = channels:connect(channels:uris(channels:local(), Vhost), Vhost),
    try
        amqp_channel:call(Channel, {'confirm.select', false}),
        confirms:track(Channel),
        amqp_channel:register_return_handler(Channel, self()),
        {'queue.declare_ok', _, Count, _} =
            amqp_channel:call(Channel, {'queue.declare', 0, <<"ts-play.parked">>, true, true, false, false, false, []}),
        Failures = lists:foldl(fun(_, Found) -> lists:usort(next(Channel, Vhost, Only) ++ Found) end, [], lists:seq(1, Count)),
        Failures =:= [] orelse error(iolist_to_binary(["some messages stay parked: ", lists:join("; ", Failures)]))
    after
        %% The messages that were not acknowledged return to the parking queue.
        [rabbit_exchange:delete(rabbit_misc:r(Vhost, exchange, Name), false, prelude:actor()) || {{inlet, _}, Name} <- get()],
        [erase(Key) || {{inlet, _} = Key, _} <- get()],
        unlink(Connection),
        catch amqp_connection:close(Connection, 30000)
    end.

%% Why the next message stays; empty if it was sent or not selected.
next(Channel, Vhost, Only) ->
    case amqp_channel:call(Channel, {'basic.get', 0, <<"ts-play.parked">>, false}) of
        {{'basic.get_ok', Tag, _, Exchange, Key, _}, {amqp_msg, Properties, Body}} ->
            Headers = case element(4, Properties) of undefined -> []; Table -> Table end,
            Source = source(Headers),
            Message = {amqp_msg, setelement(4, Properties, lists:keydelete(<<"x-delivery-count">>, 1, Headers)), Body},
            case Only =:= null orelse Only =:= Source of
                true -> send(Channel, Tag, route(Channel, Vhost, Exchange, Source), Key, Message);
                false -> []
            end;
        _ -> []
    end.

source(Headers) ->
    case lists:keyfind(<<"x-death">>, 1, Headers) of
        {_, array, [{table, Last} | _]} -> element(3, lists:keyfind(<<"queue">>, 1, Last));
        _ -> <<>>
    end.

%% The exchange through which a message goes, and what to say if it fails.
route(Channel, Vhost, <<"ts-play.dead-letters">>, Source) ->
    case rabbit_amqqueue:lookup(rabbit_misc:r(Vhost, queue, Source)) of
        {ok, _} -> {inlet(Channel, Source), ["the queue ", Source, " rejects them"]};
        _ -> {none, ["the queue ", Source, " does not exist"]}
    end;
route(_, Vhost, Exchange, _) ->
    case rabbit_exchange:lookup(rabbit_misc:r(Vhost, exchange, Exchange)) of
        {ok, Found} when not element(6, Found) -> {Exchange, ["no queue of the exchange ", Exchange, " accepts them"]};
        _ -> {none, ["the exchange ", Exchange, " does not exist, or is internal"]}
    end.

%% An exchange that leads only to this queue, so that a message keeps its routing key.
inlet(Channel, Queue) ->
    get({inlet, Queue}) =:= undefined andalso begin
        Name = <<"ts-play.resend.", (rabbit_guid:binary(crypto:hash(md5, Queue), "to"))/binary>>,
        amqp_channel:call(Channel, {'exchange.declare', 0, Name, <<"fanout">>, false, true, true, false, false, []}),
        put({inlet, Queue}, Name),
        amqp_channel:call(Channel, {'queue.bind', 0, Queue, Name, <<>>, false, []})
    end,
    get({inlet, Queue}).

send(_, _, {none, Why}, _, _) -> [iolist_to_binary(Why)];
send(Channel, Tag, {Exchange, Why}, Key, Message) ->
    amqp_channel:call(Channel, {'basic.publish', 0, Exchange, Key, true, false}, Message),
    IsConfirmed = confirms:are_positive(Channel, 30),
    case receive {{'basic.return', _, _, _, _}, _} -> false after 0 -> IsConfirmed end of
        true -> amqp_channel:call(Channel, {'basic.ack', Tag, false}), [];
        false -> [iolist_to_binary(Why)]
    end.
