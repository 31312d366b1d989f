%% What may prevent an upgrade.
-module(upgrade).
-export([flags/0, usage/0]).
-import(prelude, [attempt/2, field/2, text/1]).

flags() ->
    Up = attempt(fun cluster:up/0, [node()]),
    Lists = prelude:query_lists(cluster:state(), [{disabled, fun() -> true = rabbit:is_running(), stable_flags:disabled() end},
                                                  {mirrored, fun mirrored/0}, {mirroring, fun mirroring/0}]),
    Lists#{versions => lists:usort([text(rpc:call(Node, rabbit_misc, version, [], 5000)) || Node <- Up]),
           khepri => attempt(fun() -> rabbit_khepri:is_enabled() =:= true end, false)}.

mirrored() ->
    [element(4, amqqueue:get_name(Queue))
     || Queue <- rabbit_amqqueue:list(), amqqueue:get_type(Queue) =:= rabbit_classic_queue,
        attempt(fun() -> amqqueue:get_slave_pids(Queue) end, []) =/= []].

mirroring() ->
    [#{kind => Kind, vhost => Vhost, name => Name}
     || {Kind, Policies} <- [{policy, cluster:policies()}, {operator_policy, cluster:operator_policies()}],
        #{vhost := Vhost, name := Name, definition := #{<<"ha-mode">> := _}} <- Policies].

%% The keys of `found` are the features of rejections.ts. A connection or queue that hangs can't block this.
usage() ->
    true = rabbit:is_running(),
    All = rabbit_amqqueue:list(),
    Queues = fun(Test) ->
        [<<Name/binary, " on ", Vhost/binary>>
         || Queue <- All, Test(Queue), {resource, Vhost, _, Name} <- [amqqueue:get_name(Queue)]]
    end,
    Features = application:get_env(rabbit, permit_deprecated_features, #{}),
    #{version => text(rabbit_misc:version()), erlang => text(erlang:system_info(otp_release)),
      permitted => [Name || {Name, true} <- maps:to_list(Features)],
      found => #{frame_max => small_frames(), global_qos => global_qos(), unverified_tls => unverified_tls(),
                 amqp_address_v1 => amqp_1_0(),
                 amqp_filter_set_bug => [Client || has_stream_sessions(All), Client <- amqp_1_0()],
                 transient_nonexcl_queues => Queues(fun is_transient/1),
                 queue_master_locator =>
                     Queues(fun(Q) -> argument(<<"x-queue-master-locator">>, Q) =/= none end)
                     ++ [<<"policy ", Name/binary, " on ", Vhost/binary>>
                         || #{vhost := Vhost, name := Name, definition := #{<<"queue-master-locator">> := _}}
                                <- cluster:policies()],
                 queue_version => Queues(fun(Q) -> argument(<<"x-queue-version">>, Q) =:= 1 end)}}.

small_frames() ->
    [client(Info) || {_, Info} <- ets:tab2list(connection_created), {0, _, _} <- [field(protocol, Info)],
                     Size <- [field(frame_max, Info)], is_integer(Size), Size > 0, Size < 8192].

%% The broker does not record which address format a client uses.
amqp_1_0() ->
    [client(Info) || {_, Info} <- ets:tab2list(connection_created),
                     survey:protocol(field(protocol, Info)) =:= <<"AMQP 1.0">>].

%% Whether a stream has a consumer that is not an AMQP 0-9-1 channel.
has_stream_sessions(Queues) ->
    Streams = [amqqueue:get_name(Queue) || Queue <- Queues, amqqueue:get_type(Queue) =:= rabbit_stream_queue],
    [Pid || Row <- ets:tab2list(consumer_created), {Name, Pid, _} <- [element(1, Row)],
            lists:member(Name, Streams), not ets:member(channel_created, Pid)] =/= [].

global_qos() ->
    Channels = survey:channel_infos([Pid || {Pid, _} <- ets:tab2list(channel_created)]),
    [client(Info) || Channel <- maps:values(Channels),
                     Count <- [field(global_prefetch_count, Channel)], is_integer(Count), Count > 0,
                     {_, Info} <- ets:lookup(connection_created, field(connection, Channel))].

unverified_tls() ->
    Ldap = application:get_all_env(rabbitmq_auth_backend_ldap),
    [iolist_to_binary([field(component, One), " ", field(name, One), " on ", field(vhost, One)])
     || One <- rabbit_runtime_parameters:list(), is_list(One), rejections:is_unverified(One)]
    ++ [<<"LDAP">> || field(use_ssl, Ldap) =:= true orelse field(use_starttls, Ldap) =:= true,
                      not lists:keymember(verify, 1, proplists:get_value(ssl_options, Ldap, []))].

client(Info) ->
    Said = survey:said(Info, [<<"connection_name">>, <<"product">>, <<"version">>]),
    iolist_to_binary([field(name, Info), " (user ", lists:join(", ", [text(field(user, Info)) | Said]), ")"]).

is_transient(Queue) -> not amqqueue:is_durable(Queue) andalso amqqueue:get_exclusive_owner(Queue) =:= none.

argument(Key, Queue) ->
    case lists:keyfind(Key, 1, amqqueue:get_arguments(Queue)) of {_, _, Value} -> Value; _ -> none end.
