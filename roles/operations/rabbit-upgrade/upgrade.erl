%% What may prevent an upgrade.
-module(upgrade).
-export([flags/0, usage/0]).
-import(prelude, [attempt/2, field/2, text/1]).

flags() ->
    Up = attempt(fun cluster:up/0, [node()]),
    Lists = prelude:query_lists(cluster:state(), [{disabled, fun() -> true = rabbit:is_running(), disabled() end},
                                                  {mirrored, fun mirrored/0}, {mirroring, fun mirroring/0}]),
    Lists#{versions => lists:usort([text(rpc:call(Node, rabbit_misc, version, [], 5000)) || Node <- Up]),
           khepri => attempt(fun() -> rabbit_khepri:is_enabled() =:= true end, false)}.

disabled() ->
    [Name || {Name, Flag} <- maps:to_list(rabbit_feature_flags:list(all)), Name =/= khepri_db,
             maps:get(stability, Flag, stable) =/= experimental, not rabbit_feature_flags:is_enabled(Name)].

mirrored() ->
    [element(4, amqqueue:get_name(Queue))
     || Queue <- rabbit_amqqueue:list(), amqqueue:get_type(Queue) =:= rabbit_classic_queue,
        attempt(fun() -> amqqueue:get_slave_pids(Queue) end, []) =/= []].

mirroring() ->
    [#{kind => Kind, vhost => Vhost, name => Name}
     || {Kind, Policies} <- [{policy, cluster:policies()}, {operator_policy, cluster:operator_policies()}],
        #{vhost := Vhost, name := Name, definition := #{<<"ha-mode">> := _}} <- Policies].

%% Reads only tables, so that a connection or queue that hangs can't block it.
usage() ->
    true = rabbit:is_running(),
    All = rabbit_amqqueue:list(),
    Queues = fun(Test) ->
        [<<Name/binary, " on ", Vhost/binary>>
         || Queue <- All, Test(Queue), {resource, Vhost, _, Name} <- [amqqueue:get_name(Queue)]]
    end,
    Features = application:get_env(rabbit, permit_deprecated_features, #{}),
    #{version => text(rabbit_misc:version()),
      permitted => [Name || {Name, true} <- maps:to_list(Features)],
      found => #{frame_max => small_frames(),
                 transient_nonexcl_queues => Queues(fun is_transient/1),
                 queue_master_locator =>
                     Queues(fun(Q) -> argument(<<"x-queue-master-locator">>, Q) =/= none end),
                 queue_version => Queues(fun(Q) -> argument(<<"x-queue-version">>, Q) =:= 1 end)}}.

small_frames() ->
    Keys = [<<"connection_name">>, <<"product">>, <<"version">>],
    [iolist_to_binary([field(name, Info), " (user ",
                       lists:join(", ", [field(user, Info) | survey:said(Info, Keys)]), ")"])
     || {_, Info} <- ets:tab2list(connection_created), {0, _, _} <- [field(protocol, Info)],
        Size <- [field(frame_max, Info)], is_integer(Size), Size > 0, Size < 8192].

is_transient(Queue) -> not amqqueue:is_durable(Queue) andalso amqqueue:get_exclusive_owner(Queue) =:= none.

argument(Key, Queue) ->
    case lists:keyfind(Key, 1, amqqueue:get_arguments(Queue)) of {_, _, Value} -> Value; _ -> none end.
