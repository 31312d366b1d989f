%% Why a running broker would refuse a client or a message: `Admission` of admission.ts.
-module(admission).
-export([read/0]).

read() ->
    #{suspended => ask(fun() ->
          lists:usort([Port || {{acceptor, _, Port} = Ref, _} <- ranch_server:get_listener_sups(),
                               ranch:get_status(Ref) =:= suspended])
      end),
      isClosedByWatchdog => persistent_term:get(ts_play_suspended, []) =/= [] orelse persistent_term:get(ts_play_closed, false),
      stopped => ask(fun() -> [V || V <- rabbit_vhost:list_names(), not rabbit_vhost_sup_sup:is_vhost_alive(V)] end),
      reached => ask(fun() -> named_limits() ++ node_limits() end),
      stoppedQueues => ask(fun stopped_queues/0),
      rejecting => ask(fun rejecting/0)}.

%% Null if the query fails.
ask(Fun) -> case rabbit:is_running() of true -> prelude:within(15000, Fun, null); false -> [] end.

%% RabbitMQ's own checks. Early releases of 3.8 have no limits for users.
named_limits() ->
    Vhosts = rabbit_vhost:list_names(),
    Users = [prelude:field(user, User) || User <- rabbit_auth_backend_internal:list_users()],
    [#{scope => Scope, limit => Limit, name => Name}
     || {Scope, Limit, Module, Check, Names} <- [
            {vhost, 'max-connections', rabbit_vhost_limit, is_over_connection_limit, Vhosts},
            {vhost, 'max-queues', rabbit_vhost_limit, is_over_queue_limit, Vhosts},
            {user, 'max-connections', rabbit_auth_backend_internal, is_over_connection_limit, Users},
            {user, 'max-channels', rabbit_auth_backend_internal, is_over_channel_limit, Users}],
        Name <- Names, {true, _} <- [try Module:Check(Name) catch error:undef -> false end]].

node_limits() ->
    [#{scope => node, limit => Key, name => node()}
     || {Key, Count} <- [{connection_max, fun connections/0}, {ranch_connection_max, fun connections/0},
                         {channel_max_per_node, fun() -> length(rabbit_channel:list_local()) end},
                         {cluster_queue_limit, fun() -> rabbit_amqqueue:count() end},
                         {cluster_exchange_limit, fun() -> rabbit_exchange:count() end}],
        {ok, Limit} <- [application:get_env(rabbit, Key)], is_integer(Limit), Count() >= Limit]
    %% RabbitMQ 3 accepts no connection while its sockets use their share of the open files.
    ++ [#{scope => files, limit => 'limit of sockets', name => node()}
        || whereis(file_handle_cache) =/= undefined,
           [{_, Used}, {_, Limit}] <- [rabbit_misc:version() < "4" andalso file_handle_cache:info([sockets_used, sockets_limit])],
           Limit > 0, Used >= Limit].

%% The limits apply to each listener separately.
connections() ->
    lists:max([0 | [length(ranch:procs(Ref, connections)) || {{acceptor, _, _} = Ref, _} <- ranch_server:get_listener_sups()]]).

%% The classic queues whose leader on this node has ended. The lookup excludes a queue that was just deleted or moved.
stopped_queues() ->
    [#{vhost => Vhost, name => Name}
     || Queue <- rabbit_amqqueue:list(), Leader <- [amqqueue:get_pid(Queue)], is_pid(Leader), node(Leader) =:= node(),
        not is_process_alive(Leader), replicas:type(Queue) =:= classic, amqqueue:get_exclusive_owner(Queue) =:= none,
        {resource, Vhost, _, Name} = Id <- [amqqueue:get_name(Queue)],
        rabbit_vhost_sup_sup:is_vhost_alive(Vhost), rabbit_amqqueue:lookup(Id) =:= {ok, Queue}].

%% The full queues that this node leads and that do not drop their oldest messages.
rejecting() ->
    [#{vhost => Vhost, name => Name}
     || Queue <- rabbit_amqqueue:list(), replicas:leader(Queue) =:= node(), Type <- [replicas:type(Queue)],
        rejects(Type, values(<<"overflow">>, Queue)),
        Limits <- [[lists:min([infinity | values(Key, Queue)]) || Key <- [<<"max-length">>, <<"max-length-bytes">>]]],
        Limits =/= [infinity, infinity], is_full(Type, Limits, usage(Type, Queue)),
        {resource, Vhost, _, Name} <- [amqqueue:get_name(Queue)]].

%% The value of the argument, then the value of the policies.
values(Key, Queue) ->
    [Value || {_, _, Value} <- [lists:keyfind(<<"x-", Key/binary>>, 1, amqqueue:get_arguments(Queue))]]
        ++ [rabbit_policy:get(Key, Queue)] -- [undefined].

rejects(quorum, [_ | _] = Modes) -> lists:last(Modes) =:= <<"reject-publish">>;
rejects(classic, [Mode | _]) -> Mode =/= <<"drop-head">>;
rejects(_, _) -> false.

%% The messages and bytes that count towards the limits.
usage(quorum, Queue) ->
    Id = amqqueue:get_name(Queue),
    Metrics = [{messages_ready, element(2, Row)} || Row <- ets:lookup(queue_coarse_metrics, Id)]
        ++ [Pair || Row <- ets:lookup(queue_metrics, Id), Pair <- element(2, Row)],
    [lists:sum([proplists:get_value(Key, Metrics, 0) || Key <- Keys])
     || Keys <- [[messages_ready, messages_delayed, messages_dlx], [message_bytes_ready, message_bytes_dlx]]];
usage(classic, Queue) ->
    case rpc:call(node(), rabbit_amqqueue, info, [Queue, [messages_ready, message_bytes_ready]], 1000) of
        [{_, Count}, {_, Bytes}] when is_integer(Count) -> [Count, Bytes];
        _ -> [0, 0]
    end.

%% A quorum queue rejects messages once it exceeds a limit. A classic queue rejects the message that would exceed it,
%% which is assumed to be of the average size.
is_full(quorum, [MaxCount, MaxBytes], [Count, Bytes]) -> Count > MaxCount orelse Bytes > MaxBytes;
is_full(classic, [MaxCount, MaxBytes], [Count, Bytes]) ->
    Count > 0 andalso (Count >= MaxCount orelse Bytes + Bytes / Count > MaxBytes).
