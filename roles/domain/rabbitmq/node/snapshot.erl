%% The state of a broker: `Live` of snapshot.ts. Null is what a version or a stopped application can't report.
%% Every run asks for it, so it has few functions: each costs the interpreter more than a query.
-module(snapshot).
-export([live/0]).
-import(prelude, [text/1, texts/1]).

live() ->
    State = cluster:state(),
    IsUp = State =/= booting,
    Made = case IsUp of true -> made:record(); false -> #{} end,
    %% This asks every member, and would wait for one that is cut off until its tick time has passed.
    Guests = try
        {ok, _} = IsUp andalso rabbit_auth_backend_internal:lookup_user(<<"guest">>),
        prelude:within(5000, fun() ->
            try [text(element(5, Each)) || Each <- rabbit_connection_tracking:list_of_user(<<"guest">>)]
            catch error:undef -> []; _:_ -> null end
        end, null)
    catch _:_ -> [] end,
    Made#{
      node => node(),
      version => try text(rabbit_misc:version()) catch _:_ -> null end,
      running => State =:= running,
      booting => not IsUp,
      pausedWith => case State of paused -> nodes(); _ -> null end,
      alarms => try running = State, cluster:own_alarms() catch _:_ -> [] end,
      %% Despite its name, this asks another member if only that one has Mnesia's table, and would wait for a lost one.
      isDraining => State =:= running andalso
          prelude:within(3000, fun() -> catch rabbit_maintenance:is_being_drained_local_read(node()) end, false) =:= true,
      ports => try
          [Name | _] = string:lexemes(atom_to_list(node()), "@"),
          {port, Port, _} = erl_epmd:port_please(Name, {127, 0, 0, 1}, 1000),
          [list_to_integer(os:getenv("ERL_EPMD_PORT", "4369")), Port]
      catch _:_ -> null end,
      members => try texts(cluster:members()) catch _:_ -> null end,
      up => try
          Up = cluster:up(),
          texts(case Guests of null -> element(1, rpc:multicall(Up, erlang, node, [], 1000)); _ -> Up end)
      catch _:_ -> null end,
      ram => cluster:ram(),
      clusterName => try true = IsUp, text(rabbit_nodes:cluster_name()) catch _:_ -> null end,
      partitions => try true = IsUp, texts(rabbit_node_monitor:partitions()) catch _:_ -> [] end,
      partitionHandling => cluster:partition_handling(),
      tickTime => case net_kernel:get_net_ticktime() of
          {ongoing_change_to, Seconds} -> Seconds;
          Seconds when is_integer(Seconds) -> Seconds;
          _ -> null
      end,
      watchdog => version_of(ts_play_watchdog),
      rejoinLoop => version_of(ts_play_rejoin),
      clientWatchdog => version_of(ts_play_clients),
      vhosts => try true = IsUp, rabbit_vhost:list_names() catch _:_ -> null end,
      users => try true = IsUp, cluster:users() catch _:_ -> null end,
      guestConnections => Guests,
      permissions => try true = IsUp, cluster:permissions() catch _:_ -> null end,
      policies => try true = IsUp, cluster:policies() catch _:_ -> null end,
      operatorPolicies => try true = IsUp, cluster:operator_policies() catch _:_ -> null end,
      defaultQueueTypes => try
          true = IsUp,
          maps:from_list([{Vhost, queue_types:own(Vhost)} || Vhost <- rabbit_vhost:list_names()])
      catch _:_ -> null end,
      migrated => try true = IsUp, migrated:vhosts() catch _:_ -> null end,
      queues => try true = IsUp, length(rabbit_amqqueue:list()) catch _:_ -> null end,
      exchanges => try
          true = IsUp,
          length([Own || Exchange <- rabbit_exchange:list(), {_, _, _, Own} <- [element(2, Exchange)],
                         Own =/= <<>>, binary:match(Own, <<"amq.">>) =/= {0, 4}])
      catch _:_ -> null end,
      parameters => try true = IsUp, length(rabbit_runtime_parameters:list()) catch _:_ -> null end,
      hashes => try
          true = IsUp,
          #{parameters => erlang:phash2(lists:sort(rabbit_runtime_parameters:list())),
            globalParameters => erlang:phash2(lists:sort(rabbit_runtime_parameters:list_global())),
            topicPermissions => erlang:phash2(lists:sort(rabbit_auth_backend_internal:list_topic_permissions()))}
      catch _:_ -> null end,
      %% Active plugins are among them. A query for plugins opens every archive, which takes 100 ms.
      applications => try true = IsUp, [App || {App, _, _} <- rabbit_misc:which_applications()]
      catch _:_ -> [] end}.

version_of(Watchdog) ->
    try
        {dictionary, Entries} = process_info(whereis(Watchdog), dictionary),
        proplists:get_value(version, Entries, <<"first">>)
    catch _:_ -> null end.
