import { MIGRATED } from '../../migration/progress/migrated.ts';
import { BOOTED } from './booted.ts';

/**
 * Erlang that reads the state of a broker, as `J`. Works from RabbitMQ 3.8 on. Null is what a version or a stopped
 * broker can't report. Active plugins are found among the running applications: a query for plugins opens every
 * archive, which takes 100 ms.
 */
export const SNAPSHOT_EXPRESSION = `
T = fun(F, D) -> try F() catch _:_ -> D end end,
${BOOTED}
B = fun(A) when is_atom(A) -> atom_to_binary(A, utf8); (L) when is_list(L) -> unicode:characters_to_binary(L); (X) -> X end,
Bs = fun(L) -> [B(X) || X <- L] end,
P = fun(K, L) -> case lists:keyfind(K, 1, L) of {_, V} -> V; false -> null end end,
M = fun(L) when is_list(L) -> maps:from_list(L); (X) -> X end,
Policy = fun(X) -> #{vhost => P(vhost, X), name => P(name, X), pattern => P(pattern, X), applyTo => B(P('apply-to', X)), priority => P(priority, X), definition => M(P(definition, X))} end,
J = #{
node => B(node()),
version => T(fun() -> B(rabbit_misc:version()) end, null),
running => Booted(fun() -> rabbit:is_running() end, false),
ports => T(fun() -> {port, N, _} = erl_epmd:port_please(hd(string:lexemes(atom_to_list(node()), "@")), {127, 0, 0, 1}, 1000), [list_to_integer(os:getenv("ERL_EPMD_PORT", "4369")), N] end, null),
members => T(fun() -> Bs(rabbit_nodes:list_members()) end, T(fun() -> Bs(rabbit_mnesia:cluster_nodes(all)) end, null)),
up => T(fun() -> Bs(rabbit_nodes:list_running()) end, T(fun() -> Bs(rabbit_mnesia:cluster_nodes(running)) end, null)),
ram => T(fun() -> Bs(rabbit_mnesia:cluster_nodes(ram)) end, []),
clusterName => Booted(fun() -> B(rabbit_nodes:cluster_name()) end, null),
partitions => Booted(fun() -> Bs(rabbit_node_monitor:partitions()) end, []),
partitionHandling => T(fun() -> {ok, H} = application:get_env(rabbit, cluster_partition_handling), B(if is_tuple(H) -> element(1, H); true -> H end) end, null),
tickTime => T(fun() -> case net_kernel:get_net_ticktime() of {ongoing_change_to, S} -> S; S when is_integer(S) -> S end end, null),
rejoinLoop => T(fun() -> {dictionary, D} = process_info(whereis(ts_play_rejoin), dictionary), proplists:get_value(version, D, <<"first">>) end, null),
vhosts => Booted(fun() -> rabbit_vhost:list_names() end, null),
users => Booted(fun() -> [begin N = P(user, U), {ok, R} = rabbit_auth_backend_internal:lookup_user(N), #{name => N, tags => Bs(P(tags, U)), hash => base64:encode(element(3, R)), algorithm => B(element(5, R))} end || U <- rabbit_auth_backend_internal:list_users()] end, null),
guestConnections => Booted(fun() -> {ok, _} = rabbit_auth_backend_internal:lookup_user(<<"guest">>), [B(element(5, X)) || X <- rabbit_connection_tracking:list_of_user(<<"guest">>)] end, []),
permissions => Booted(fun() -> [#{user => P(user, X), vhost => P(vhost, X), configure => P(configure, X), write => P(write, X), read => P(read, X)} || X <- rabbit_auth_backend_internal:list_permissions()] end, null),
policies => Booted(fun() -> [Policy(X) || X <- rabbit_policy:list()] end, null),
operatorPolicies => Booted(fun() -> [Policy(X) || X <- rabbit_policy:list_op()] end, null),
defaultQueueTypes => Booted(fun() -> maps:from_list([{V, case vhost:get_default_queue_type(rabbit_vhost:lookup(V)) of undefined -> null; X -> B(X) end} || V <- rabbit_vhost:list_names()]) end, null),
migrated => Booted(fun() -> ${MIGRATED} end, null),
queues => Booted(fun() -> length(rabbit_amqqueue:list()) end, null),
exchanges => Booted(fun() -> length([1 || X <- rabbit_exchange:list(), N <- [element(4, element(2, X))], N =/= <<>>, binary:match(N, <<"amq.">>) =/= {0, 4}]) end, null),
parameters => Booted(fun() -> length(rabbit_runtime_parameters:list()) end, null),
hashes => Booted(fun() -> H = fun(L) -> erlang:phash2(lists:sort(L)) end, #{parameters => H(rabbit_runtime_parameters:list()), globalParameters => H(rabbit_runtime_parameters:list_global()), topicPermissions => H(rabbit_auth_backend_internal:list_topic_permissions())} end, null),
applications => Booted(fun() -> Bs([A || {A, _, _} <- rabbit_misc:which_applications()]) end, [])
},`;
