%% What decides how the quorum queues are protected from loss: `Protection` of protection.ts.
-module(protection).
-export([read/1, parked/0]).

%% Before a migration, the classic queues that can become quorum queues count too.
read(IsMigrating) ->
    case rabbit:is_running() of
        true ->
            All = rabbit_amqqueue:list(),
            Names = lists:map(fun amqqueue:get_name/1, All),
            Parking = [Vhost || {resource, Vhost, _, <<"ts-play.parked">>} <- Names],
            Quorum = proplists:get_all_values(rabbit_quorum_queue, lists:zip(lists:map(fun amqqueue:get_type/1, All), All)),
            #{parking => Parking,
              used => lists:usort([Vhost || {resource, Vhost, _, Name} <- Names,
                                            Name =/= <<"ts-play.parked">>, Name =/= <<"ts-play.discarded">>]),
              limited => [Vhost || Vhost <- rabbit_vhost:list_names(), {ok, Most} <- [rabbit_vhost_limit:queue_limit(Vhost)], Most >= 0],
              queues => lists:flatmap(fun special/1, Quorum ++ [Queue || IsMigrating, Queue <- All, can_convert(Queue)])};
        false -> null
    end.

special(Queue) ->
    {resource, Vhost, _, Name} = amqqueue:get_name(Queue),
    Keys = [<<"overflow">>, <<"max-length">>, <<"max-length-bytes">>, <<"delivery-limit">>, <<"dead-letter-exchange">>],
    Arguments = [{Key, Value} || {<<"x-", Key/binary>>, _, Value} <- amqqueue:get_arguments(Queue), lists:member(Key, Keys)],
    {Policy, Definition} = case amqqueue:get_policy(Queue) of
        [_ | _] = Pairs -> {prelude:field(name, Pairs), prelude:as_map(prelude:field(definition, Pairs))};
        _ -> {null, #{}}
    end,
    IsSpecial = Arguments =/= [] orelse maps:get(<<"delivery-limit">>, Definition, 0) < 0
        orelse maps:get(<<"dead-letter-exchange">>, Definition, <<"ts-play.dead-letters">>) =/= <<"ts-play.dead-letters">>,
    [#{vhost => Vhost, name => Name, policy => Policy, arguments => maps:from_list(Arguments),
       effective => maps:from_list([{Key, Value} || Key <- Keys, Value <- [rabbit_policy:get(Key, Queue)], Value =/= undefined])}
     || IsSpecial, Name =/= <<"ts-play.parked">>, Name =/= <<"ts-play.discarded">>].

can_convert(Queue) ->
    amqqueue:get_type(Queue) =:= rabbit_classic_queue andalso amqqueue:is_durable(Queue)
        andalso amqqueue:get_exclusive_owner(Queue) =:= none andalso not amqqueue:is_auto_delete(Queue).

%% `Parked` of parked.ts. The leaders are asked, because the metrics are up to five seconds old.
parked() ->
    [#{vhost => Vhost, messages => if Count =:= unknown -> null; true -> Count end}
     || Vhost <- rabbit_vhost:list_names(),
        {ok, Queue} <- [rabbit_amqqueue:lookup({resource, Vhost, queue, <<"ts-play.parked">>})],
        Count <- [replicas:messages(Queue, 1000)], Count =/= 0].
