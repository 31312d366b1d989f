%% Changes a cluster's metadata, with the functions that the management plugin and rabbitmqctl call.
-module(edits).
-export([make/1, set_policy/2, clear_policy/3, set_cluster_name/1, set_default_queue_type/2]).
-import(prelude, [actor/0]).

make(Edits) -> lists:foreach(fun(Edit) -> check(edit(Edit, actor())) end, Edits).

set_policy(Kind, #{<<"vhost">> := Vhost, <<"name">> := Name, <<"pattern">> := Pattern, <<"applyTo">> := To,
                   <<"priority">> := Priority, <<"definition">> := Definition}) ->
    Set = case Kind of <<"policy">> -> parse_set; <<"operator policy">> -> parse_set_op end,
    Json = iolist_to_binary(rabbit_json:encode(Definition)),
    check(rabbit_policy:Set(Vhost, Name, Pattern, Json, integer_to_binary(Priority), To, actor())).

clear_policy(<<"policy">>, Vhost, Name) -> check(rabbit_policy:delete(Vhost, Name, actor()));
clear_policy(<<"operator policy">>, Vhost, Name) -> check(rabbit_policy:delete_op(Vhost, Name, actor())).

set_cluster_name(Name) -> check(rabbit_nodes:set_cluster_name(Name, actor())).

set_default_queue_type(Vhost, Type) ->
    check(rabbit_vhost:update_metadata(Vhost, #{default_queue_type => Type}, actor())).

check({error, not_found}) -> ok;
check({error_string, "Parameter does not exist"}) -> ok;
check({error, Why}) -> error(Why);
check({error_string, Why}) -> error(prelude:text(Why));
check(_) -> ok.

edit(#{<<"do">> := <<"import">>, <<"definitions">> := Parts} = Edit, _) ->
    {Late, Early} = lists:partition(fun follows_queues/1, maps:get(<<"parameters">>, Parts, [])),
    Main = Parts#{<<"parameters">> => Early},
    case Edit of
        #{<<"spread">> := true} when is_map_key(<<"queues">>, Parts) ->
            import_or_blame(maps:without([<<"queues">>, <<"bindings">>], Main)),
            spread(maps:get(<<"queues">>, Parts)),
            import_or_blame(maps:with([<<"bindings">>], Main));
        _ -> import_or_blame(Main)
    end,
    Late =:= [] orelse import_or_blame(#{<<"parameters">> => Late});
edit(#{<<"do">> := <<"tags">>, <<"user">> := User, <<"tags">> := Tags}, Me) ->
    rabbit_auth_backend_internal:set_tags(User, [binary_to_atom(Tag, utf8) || Tag <- Tags], Me);
edit(#{<<"do">> := <<"limits">>, <<"user">> := User, <<"limits">> := Limits}, Me) ->
    rabbit_auth_backend_internal:set_user_limits(User, Limits, Me);
edit(#{<<"do">> := <<"enable">>, <<"flag">> := Flag}, _) ->
    queue_versions:await(),
    rabbit_feature_flags:enable(binary_to_atom(Flag, utf8));
edit(#{<<"do">> := <<"remove">>, <<"what">> := What} = Edit, Me) ->
    remove(What, maps:get(<<"vhost">>, Edit, none), maps:get(<<"name">>, Edit, none), Edit, Me).

%% The broker imports parameters before queues. But a shovel declares missing queues with default properties,
%% and a virtual host may have had more queues than its limit allows.
follows_queues(#{<<"component">> := <<"vhost-limits">>, <<"vhost">> := Vhost}) ->
    not is_list(catch rabbit_runtime_parameters:lookup(Vhost, <<"vhost-limits">>, <<"limits">>));
follows_queues(#{<<"component">> := Component}) -> Component =:= <<"shovel">>.

%% Declares the queues of each type and virtual host on the brokers in turn, beginning with the least used one.
%% The imports are small, because simultaneous declarations get the same leader even with the locator `balanced`.
%% Their number is limited, because each one makes the broker collect the garbage of all its processes.
spread(Queues) ->
    Leaders = lists:map(fun replicas:leader/1, rabbit_amqqueue:list()),
    Serving = [{length([L || L <- Leaders, L =:= Up]), Up} || Up <- cluster:up(), (catch cluster:is_drained(Up)) =/= true],
    Nodes = case Serving of [] -> [node()]; _ -> [Node || {_, Node} <- lists:sort(Serving)] end,
    Sorted = lists:sort([{maps:get(<<"x-queue-type">>, Arguments, <<"classic">>), Vhost, Queue}
                         || #{<<"arguments">> := Arguments, <<"vhost">> := Vhost} = Queue <- Queues]),
    {_, Imports} = lists:foldl(fun({_, _, Queue}, {Index, Found}) ->
        Turn = Index rem (30 * length(Nodes)),
        {Index + 1, Found#{Turn => [Queue | maps:get(Turn, Found, [])]}}
    end, {0, #{}}, Sorted),
    catch_up(Nodes),
    [rpc:call(lists:nth(Turn rem length(Nodes) + 1, Nodes), rabbit_definitions, import_parsed, [#{<<"queues">> => Some}])
         =:= ok orelse blame(<<"queues">>, Some)
     || {Turn, Some} <- lists:sort(maps:to_list(Imports))],
    catch_up([node()]).

%% With Khepri, a node may not know yet what another node has just created.
catch_up(Nodes) ->
    (catch rabbit_khepri:is_enabled()) =:= true andalso rpc:multicall(Nodes, rabbit_khepri, fence, [30000]).

import_or_blame(Parts) ->
    Kinds = prelude:texts([users, vhosts, permissions, exchanges, topic_permissions, global_parameters,
                           policies, parameters, queues, bindings]),
    import(Parts) =:= ok orelse [blame(Kind, maps:get(Kind, Parts)) || Kind <- Kinds, is_map_key(Kind, Parts)].

import(Parts) -> try check(rabbit_definitions:import_parsed(Parts)) catch _:Why -> {failed, Why} end.

%% The broker's error often does not name the item. Importing halves finds it.
blame(Kind, Items) ->
    Names = [<<"vhost">>, <<"name">>, <<"user">>, <<"source">>, <<"destination">>],
    case {Items =:= [] orelse import(#{Kind => Items}), Items} of
        {{failed, Why}, [Item]} -> error({Kind, maps:with(Names, Item), Why});
        {{failed, _}, _} ->
            [blame(Kind, Half) || Half <- tuple_to_list(lists:split(length(Items) div 2, Items))];
        _ -> ok
    end.

remove(<<"vhost">>, _, Name, _, Me) -> rabbit_vhost:delete(Name, Me);
remove(<<"user">>, _, Name, _, Me) -> rabbit_auth_backend_internal:delete_user(Name, Me);
remove(<<"user_limit">>, _, Name, #{<<"user">> := User}, Me) ->
    rabbit_auth_backend_internal:clear_user_limits(User, Name, Me);
remove(<<"policy">>, Vhost, Name, _, Me) -> rabbit_policy:delete(Vhost, Name, Me);
remove(<<"global_parameter">>, _, Name, _, Me) ->
    rabbit_runtime_parameters:clear_global(binary_to_atom(Name, utf8), Me);
remove(<<"parameter">>, Vhost, Name, #{<<"component">> := Component}, Me) ->
    rabbit_runtime_parameters:clear(Vhost, Component, Name, Me);
remove(<<"permission">>, Vhost, _, #{<<"user">> := User}, Me) ->
    rabbit_auth_backend_internal:clear_permissions(User, Vhost, Me);
remove(<<"topic_permission">>, Vhost, _, #{<<"user">> := User, <<"exchange">> := Exchange}, Me) ->
    rabbit_auth_backend_internal:clear_topic_permissions(User, Vhost, Exchange, Me);
remove(<<"exchange">>, Vhost, Name, _, Me) ->
    rabbit_exchange:delete(rabbit_misc:r(Vhost, exchange, Name), false, Me);
remove(<<"queue">>, Vhost, Name, _, Me) ->
    [check(rabbit_amqqueue:delete(Queue, false, false, Me))
     || {ok, Queue} <- [rabbit_amqqueue:lookup(rabbit_misc:r(Vhost, queue, Name))]];
remove(<<"binding">>, Vhost, _, #{<<"source">> := Source, <<"destination">> := Destination,
       <<"destination_type">> := Type, <<"routing_key">> := Key, <<"arguments">> := Arguments}, Me) ->
    From = rabbit_misc:r(Vhost, exchange, Source),
    To = rabbit_misc:r(Vhost, binary_to_atom(Type, utf8), Destination),
    [check(rabbit_binding:remove(Binding, Me))
     || Binding <- rabbit_binding:list_for_source_and_destination(From, To), element(3, Binding) =:= Key,
        rabbit_misc:amqp_table(element(5, Binding)) =:= Arguments].
