%% Moves messages from queue to queue, from RabbitMQ 3.10 on.
%%
%% A shovel acknowledges a message only when the destination has confirmed it. It publishes to a fanout
%% exchange of the queue, its inlet, so that the routing key stays, on which dead-lettering depends, and the
%% header CC makes no copies. The inlet goes with its binding: if the queue disappears, the shovel fails,
%% where the default exchange would confirm and drop the messages. Otherwise it stays, because consumers
%% such as Celery publish to the exchange of a delivery.
%%
%% One process adds and removes all shovels, because their supervisor crashes if two do it at once.
-module(shovels).
-export([move/3, stop/0, find/2, count/2, called/2, prefixed/2, inlet/1, add_inlet/3]).
-import(channels, [call/3, local/0, uris/2]).
-import(job, [brief/1, fail/1, now_ms/0]).
-import(prelude, [actor/0, field/2]).

%% After this time without a moved message, the move fails.
stall_seconds() -> 60.

why_stuck() -> "the destination may be full, have an alarm, or refuse a message for its size".

%% Empties each {Vhost, Queue, ToVhost, ToQueue, MoreKeysOfTheShovel} once, and returns how many had
%% messages. The counts are kept under Id. A queue that the destination refuses does not keep the others
%% from moving; the move fails at its end.
move(Id, Bases, Items) ->
    stop(),
    Counted = job:each(fun({Vhost, Name, _, _, _} = Item) -> {Item, count(Vhost, Name)} end, Items),
    Work = lists:reverse(lists:keysort(2, [Pair || {_, Count} = Pair <- Counted, Count > 0])),
    put(refusals, []),
    try pump(Id, Bases, Work, [], now_ms()) after catch stop(), channels:disconnect() end,
    get(refusals) =:= [] orelse fail(lists:join("; ", lists:sublist(get(refusals), 5))),
    length(Work).

%% Also removes the shovels that an earlier job has left.
stop() ->
    [remove(field(vhost, Shovel), Name)
     || Shovel <- rabbit_runtime_parameters:list_component(<<"shovel">>),
        <<"ts-play-move-", _/binary>> = Name <- [field(name, Shovel)]].

%% Once a minute, the status process of each node removes the shovels that have ended. If it meets one that
%% is being removed, the supervisor of all shovels crashes.
remove(Vhost, Name) ->
    suspended:during([{Node, rabbit_shovel_status} || Node <- [node() | nodes()]],
                     fun() -> rabbit_runtime_parameters:clear(Vhost, <<"shovel">>, Name, actor()) end).

%% Eight queues are moved at the same time.
pump(_, _, [], [], _) -> ok;
pump(Id, Bases, [First | Waiting], Active, _) when length(Active) < 8 ->
    Begun = try [start(Bases, First)]
            catch throw:{said, <<"the destination answers", _/binary>> = Words} ->
                put(refusals, [Words | get(refusals)]), channels:disconnect(), []
            end,
    pump(Id, Bases, Waiting, Begun ++ Active, now_ms());
pump(Id, Bases, Waiting, Active, Since) ->
    [carry(Bases, Item, Batch) || #{carried := true, item := Item, batch := Batch} <- Active],
    Seen = [One#{left := count(Vhost, Name)} || #{item := {Vhost, Name, _, _, _}} = One <- Active],
    {Empty, Busy} = lists:partition(fun(#{left := Left}) -> Left =:= 0 end, Seen),
    [finish(Id, Bases, One) || One <- Empty],
    Empty =:= [] andalso timer:sleep(50),
    case {Seen =:= Active, now_ms() - Since > 1000 * stall_seconds()} of
        {false, _} -> pump(Id, Bases, Waiting, Busy, now_ms());
        {true, false} -> pump(Id, Bases, Waiting, Busy, Since);
        {true, true} ->
            States = lists:map(fun stuck/1, Busy),
            [catch finish(Id, Bases, One) || One <- Busy],
            fail(["no message has moved for ", brief(stall_seconds()), " s:", States, " ", why_stuck()])
    end.

start(Bases, {{Vhost, Name, ToVhost, To, More} = Item, Count}) ->
    {Before, _} = held(Bases, ToVhost, To),
    add_inlet(Bases, ToVhost, To),
    Taken = max(Count, count(Vhost, Name)),
    Batch = prefetch(Vhost, Name, Count),
    IsCarried = case find(Vhost, Name) of none -> false; Queue -> amqqueue:is_auto_delete(Queue) end,
    Keys = [{<<"src-protocol">>, <<"amqp091">>}, {<<"src-uri">>, uris(local(), Vhost)},
            {<<"src-queue">>, Name}, {<<"src-prefetch-count">>, Batch},
            {<<"dest-protocol">>, <<"amqp091">>}, {<<"dest-uri">>, uris(Bases, ToVhost)},
            {<<"dest-exchange">>, inlet(To)}, {<<"ack-mode">>, <<"on-confirm">>}, {<<"reconnect-delay">>, 1}
            | More],
    IsCarried orelse (ok = rabbit_runtime_parameters:set(Vhost, <<"shovel">>, shovel(Name), Keys, none)),
    #{item => Item, taken => Taken, before => Before, left => Taken, carried => IsCarried, batch => Batch}.

finish(Id, Bases, #{item := {Vhost, Name, ToVhost, To, _}, taken := Taken, before := Before, left := Left}) ->
    remove(Vhost, shovel(Name)),
    {After, Consumers} = case held(Bases, ToVhost, To) of
        % A busy quorum queue says 0 instead of answering late.
        {0, 0} -> timer:sleep(200), held(Bases, ToVhost, To);
        Answer -> Answer
    end,
    Moved = #{vhost => ToVhost, name => To, taken => Taken - Left, arrived => After - Before,
              consumed => Consumers > 0},
    job:update_results({moved, Id}, [], fun(Earlier) -> [Moved | Earlier] end).

stuck(#{item := {Vhost, Name, _, _, _}, left := Left}) ->
    State = case catch field(info, rabbit_shovel_status:lookup({Vhost, shovel(Name)})) of
        {'EXIT', _} -> "can't connect";
        {terminated, Why} -> brief(Why);
        {running, More} -> brief(proplists:get_value(blocked_status, More, running));
        Other -> brief(Other)
    end,
    [" ", called(Vhost, Name), " still has ", integer_to_list(Left), " (shovel: ", State, ");"].

%% An auto-delete queue would go with the shovel, its last consumer, even if that has not emptied it. So
%% its messages are fetched.
carry(Bases, {Vhost, Name, ToVhost, To, _}, Batch) ->
    call(Bases, ToVhost, {'confirm.select', false}),
    Channel = channels:channel(Bases, ToVhost),
    confirms:track(Channel),
    Last = forward(Vhost, Name, Channel, inlet(To), Batch, none),
    case confirms:are_positive(Channel, stall_seconds()) of
        _ when Last =:= none -> ok;
        true -> call(local(), Vhost, {'basic.ack', Last, true});
        false -> fail(["the messages of ", called(Vhost, Name), " are not confirmed: ", why_stuck()])
    end.

%% Returns the delivery tag of the last message.
forward(_, _, _, _, 0, Last) -> Last;
forward(Vhost, Name, Channel, Inlet, Left, Last) ->
    case call(local(), Vhost, {'basic.get', 0, Name, false}) of
        {{'basic.get_ok', Tag, _, _, Key, _}, Message} ->
            amqp_channel:cast(Channel, {'basic.publish', 0, Inlet, Key, false, false}, Message),
            forward(Vhost, Name, Channel, Inlet, Left - 1, Tag);
        _ -> Last
    end.

%% One shovel holds at most 500 messages or 32 MiB in memory.
prefetch(Vhost, Name, Count) ->
    try [{_, Bytes}] = rabbit_amqqueue:info(find(Vhost, Name), [message_bytes]),
        max(1, min(500, 32 * 1024 * 1024 * Count div max(1, Bytes + 0)))
    catch _:_ -> 500
    end.

find(Vhost, Name) ->
    case rabbit_amqqueue:lookup(rabbit_misc:r(Vhost, queue, Name)) of
        {ok, Queue} -> Queue;
        {error, not_found} -> none
    end.

%% The exact number of ready and unacknowledged messages; 0 if there is no such queue.
count(Vhost, Name) ->
    try job:retry(20, fun() -> Count = messages(find(Vhost, Name)), true = is_integer(Count), Count end)
    catch _:Why -> fail([called(Vhost, Name), " does not answer: ", brief(Why)])
    end.

%% The statistics of a quorum queue are seconds old, so its leader is asked.
messages(none) -> 0;
messages(Queue) ->
    case amqqueue:get_type(Queue) of
        rabbit_quorum_queue ->
            Query = {rabbit_fifo, query_messages_total, []},
            {ok, Count, _} = ra:consistent_query(amqqueue:get_pid(Queue), Query, 10000),
            Count;
        _ -> field(messages, rabbit_amqqueue:info(Queue, [messages]))
    end.

%% The ready messages and the consumers of a queue of the destination.
held(Bases, Vhost, Name) ->
    Passive = {'queue.declare', 0, Name, true, false, false, false, false, []},
    {_, _, Ready, Consumers} = call(Bases, Vhost, Passive),
    {Ready, Consumers}.

add_inlet(Bases, Vhost, Name) ->
    call(Bases, Vhost,
         {'exchange.declare', 0, inlet(Name), <<"fanout">>, false, true, true, false, false, []}),
    call(Bases, Vhost, {'queue.bind', 0, Name, inlet(Name), <<>>, false, []}).

inlet(Name) -> prefixed(<<"ts-play.moved.">>, Name).

shovel(Name) -> <<"ts-play-move-", (job:hex(Name))/binary>>.

%% A name in AMQP has at most 255 bytes.
prefixed(Prefix, Name) when byte_size(Prefix) + byte_size(Name) =< 255 -> <<Prefix/binary, Name/binary>>;
prefixed(Prefix, Name) -> <<Prefix/binary, (job:hex(Name))/binary>>.

called(Vhost, Name) -> ["the queue ", Name, " on ", Vhost].
