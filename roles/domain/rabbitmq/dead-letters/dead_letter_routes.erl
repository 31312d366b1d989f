%% Where unconfirmed dead letters come from and can go: `DeadLetters` of topology.ts.
-module(dead_letter_routes).
-export([read/0, filled/0]).

read() ->
    case rabbit:is_running() of
        true ->
            All = rabbit_amqqueue:list(),
            Sources = sources(All, has_confirms()),
            Named = lists:usort([{Vhost, Name} || #{vhost := Vhost, exchange := Name} <- Sources]),
            #{sources => Sources, exchanges => reached(Named, #{}),
              led => [#{vhost => Vhost, name => Name}
                      || Sources =/= [], Queue <- All, {_, Leader} <- [amqqueue:get_pid(Queue)],
                         Leader =:= node(), length(replicas:members(Queue)) > 2,
                         {resource, Vhost, _, Name} <- [amqqueue:get_name(Queue)]]};
        false -> null
    end.

%% The sources that this node leads and that have messages, or do not answer.
filled() ->
    [#{vhost => Vhost, name => Name}
     || rabbit:is_running(), HasConfirms <- [has_confirms()], Queue <- rabbit_amqqueue:list(),
        replicas:leader(Queue) =:= node(), #{vhost := Vhost, name := Name} <- sources([Queue], HasConfirms),
        not is_empty(replicas:type(Queue), Queue)].

%% The metrics of a quorum queue are up to five seconds old, so its process is asked.
is_empty(quorum, Queue) -> replicas:messages(Queue, 2000) =:= 0;
is_empty(_, Queue) -> rpc:call(node(), rabbit_amqqueue, info, [Queue, [messages]], 2000) =:= [{messages, 0}].

%% Confirms for dead letters need 3.10 and its flag stream_queue.
has_confirms() ->
    case rabbit_misc:version() of
        "3." ++ _ ->
            code:which(rabbit_fifo_dlx) =/= non_existing andalso rabbit_feature_flags:is_enabled(stream_queue);
        _ -> true
    end.

sources(Queues, HasConfirms) ->
    [#{vhost => Vhost, name => Name, exchange => Exchange,
       key => either(setting(<<"dead-letter-routing-key">>, Queue), null),
       hasTtl => setting(<<"message-ttl">>, Queue) =/= undefined,
       boundKeys => [Key || Exchange =:= <<>>, {binding, _, Key, _, _} <- rabbit_binding:list_for_destination(Id)]}
     || Queue <- Queues, Exchange <- [setting(<<"dead-letter-exchange">>, Queue)], is_binary(Exchange),
        Exchange =/= <<"ts-play.dead-letters">>,
        amqqueue:is_durable(Queue), not is_safe(Queue, HasConfirms),
        {resource, Vhost, _, Name} = Id <- [amqqueue:get_name(Queue)]].

is_safe(Queue, HasConfirms) ->
    Overflow = either(rabbit_policy:get(<<"overflow">>, Queue), setting(<<"overflow">>, Queue)),
    case {replicas:type(Queue), setting(<<"dead-letter-strategy">>, Queue), Overflow} of
        {quorum, <<"at-least-once">>, <<"reject-publish">>} -> HasConfirms;
        {Type, _, _} -> Type =:= stream
    end.

%% These exchanges, and those to which they lead. The parking queue is no reason to keep a broker from restarting.
reached([], Seen) -> maps:values(Seen);
reached([{Vhost, Name} = Id | Rest], Seen) ->
    Resource = rabbit_misc:r(Vhost, exchange, Name),
    case Name =/= <<>> andalso not maps:is_key(Id, Seen) andalso rabbit_exchange:lookup(Resource) of
        {ok, Exchange} ->
            Alternate = case either(argument(<<"alternate-exchange">>, element(7, Exchange)),
                                    either(rabbit_policy:get(<<"alternate-exchange">>, Exchange), null)) of
                <<"ts-play.unroutable">> -> null;
                Other -> Other
            end,
            Bindings = [#{kind => Kind, to => To, key => Key}
                        || {binding, _, Key, {resource, _, Kind, To}, _} <- rabbit_binding:list_for_source(Resource)],
            Next = [To || #{kind := exchange, to := To} <- Bindings] ++ [Alternate || is_binary(Alternate)],
            Found = #{vhost => Vhost, name => Name, type => element(3, Exchange), alternate => Alternate,
                      bindings => Bindings},
            reached([{Vhost, To} || To <- Next] ++ Rest, Seen#{Id => Found});
        _ -> reached(Rest, Seen)
    end.

%% An argument has priority over a policy, except for `overflow`.
setting(Key, Queue) ->
    either(argument(<<"x-", Key/binary>>, amqqueue:get_arguments(Queue)), rabbit_policy:get(Key, Queue)).

argument(Key, Table) ->
    case lists:keyfind(Key, 1, Table) of {_, _, Value} -> Value; _ -> undefined end.

either(undefined, Default) -> Default;
either(Value, _) -> Value.
