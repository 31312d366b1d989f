import { BOOTED } from './booted.ts';

/** The durable queues include those that are down. `list_down` would read all queues once for each virtual host. */
const ALL =
  'try rabbit_db_queue:get_all_durable() catch _:_ -> T(fun() -> ets:tab2list(rabbit_durable_queue) end, []) end ++ rabbit_amqqueue:list()';
const REPLICATED = '[X || X <- rabbit_amqqueue:list(), amqqueue:get_type(X) =/= rabbit_classic_queue]';

/**
 * Erlang that reads the health of a cluster as one of its nodes sees it, as `J`. It queries no queue's process, so a
 * queue that hangs can't block it: leaders, mirrors and their synchronisation are in tables. The broker lists queues
 * separately if all their nodes are down; they are included. What a version doesn't support is null or empty.
 * While a broker is starting, everything that needs its feature flags is skipped (`W`). Up to 3.10 that query can wait
 * for the start while the start waits for the query, forever.
 * Code that runs for each queue creates no `fun`: the interpreter analyses each one anew, which costs more than all the rest.
 * @param only `replicated` leaves out classic queues and those that are down, which saves time if there are thousands
 */
export const healthExpression = (only?: 'replicated') => `
T = fun(F, D) -> try F() catch _:_ -> D end end,
${BOOTED}
B = fun(null) -> null; (none) -> null; (A) when is_atom(A) -> atom_to_binary(A, utf8); (L) when is_list(L) -> unicode:characters_to_binary(L); (X) -> X end,
Bs = fun(L) -> [B(X) || X <- L] end,
W = fun(F, D) -> case T(fun() -> rabbit:is_running() end, false) of true -> T(F, D); _ -> D end end,
Up = T(fun() -> rabbit_nodes:list_running() end, T(fun() -> rabbit_mnesia:cluster_nodes(running) end, [])),
Alive = maps:from_list([{N, case rpc:call(N, erlang, registered, [], 5000) of L when is_list(L) -> maps:from_list([{A, true} || A <- L]); _ -> #{} end} || N <- Up]),
Ns = fun(M) when is_map(M) -> maps:keys(M); (L) when is_list(L) -> L; (_) -> [] end,
Pn = fun(P) when is_pid(P) -> node(P); ({_, N}) -> N; (_) -> null end,
On = fun(Name, Nodes) -> [N || N <- Nodes, maps:is_key(Name, maps:get(N, Alive, #{}))] end,
Set = fun(X, K) -> case catch rabbit_policy:get(K, X) of S when is_integer(S), S > 0 -> [S]; _ -> [] end end,
Arg = fun(X, K) -> case catch rabbit_misc:table_lookup(amqqueue:get_arguments(X), K) of {_, S} when is_integer(S), S > 0 -> [S]; _ -> [] end end,
Target = fun(Kind, X) ->
  Sizes = case Kind of
    quorum -> case Set(X, <<"target-group-size">>) ++ Arg(X, <<"x-quorum-target-group-size">>) of [] -> Arg(X, <<"x-quorum-initial-group-size">>); L0 -> L0 end;
    stream -> case Arg(X, <<"x-initial-cluster-size">>) of [] -> Set(X, <<"initial-cluster-size">>); L0 -> L0 end;
    _ -> []
  end,
  case Sizes of [] -> null; L -> lists:max(L) end
end,
Q = fun(X) ->
  {resource, V, queue, Name} = amqqueue:get_name(X),
  Type = try amqqueue:get_type(X) catch _:_ -> rabbit_classic_queue end,
  State = try amqqueue:get_type_state(X) catch _:_ -> #{} end,
  Pid = amqqueue:get_pid(X),
  {Kind, Lead, Members, Online} = case Type of
    rabbit_quorum_queue -> M = Ns(maps:get(nodes, State, [])), {quorum, Pn(Pid), M, On(case Pid of {R, _} -> R; _ -> none end, M)};
    rabbit_stream_queue -> M = try Ns(maps:get(nodes, State, [])) catch _:_ -> [] end, {stream, try maps:get(leader_node, State) catch _:_ -> null end, M, [N || N <- M, lists:member(N, Up)]};
    _ -> S = [node(P) || P <- try amqqueue:get_slave_pids(X) catch _:_ -> [] end, is_pid(P)],
         Y = [node(P) || P <- try amqqueue:get_sync_slave_pids(X) catch _:_ -> [] end, is_pid(P)],
         H = case Pn(Pid) of null -> []; N0 -> [N0] end,
         {classic, Pn(Pid), H ++ (S -- H), [N || N <- H ++ (Y -- H), lists:member(N, Up)]}
  end,
  #{name => Name, vhost => V, type => B(Kind), leader => B(Lead), members => Bs(Members), online => Bs(Online), durable => try amqqueue:is_durable(X) catch _:_ -> true end, exclusive => try amqqueue:get_exclusive_owner(X) =/= none catch _:_ -> false end, policy => try B(rabbit_policy:name(X)) catch _:_ -> null end, target => Target(Kind, X), limited => Set(X, <<"max-length">>) ++ Set(X, <<"max-length-bytes">>) ++ Arg(X, <<"x-max-length">>) ++ Arg(X, <<"x-max-length-bytes">>) =/= []}
end,
Listed = fun() -> ${only ? REPLICATED : ALL} end,
Alarm = fun({{resource_limit, What, N}, _}) -> #{what => B(What), node => B(N)}; (What) when is_atom(What) -> #{what => B(What), node => null}; (_) -> #{what => <<"other">>, node => null} end,
J = #{
node => B(node()),
version => T(fun() -> B(rabbit_misc:version()) end, null),
erlang => T(fun() -> B(erlang:system_info(otp_release)) end, null),
running => Booted(fun() -> rabbit:is_running() end, false),
clusterName => Booted(fun() -> B(rabbit_nodes:cluster_name()) end, null),
members => T(fun() -> Bs(rabbit_nodes:list_members()) end, T(fun() -> Bs(rabbit_mnesia:cluster_nodes(all)) end, [])),
up => Bs(Up),
ram => T(fun() -> Bs(rabbit_mnesia:cluster_nodes(ram)) end, []),
store => W(fun() -> case rabbit_khepri:is_enabled() of true -> <<"khepri">>; _ -> <<"mnesia">> end end, <<"mnesia">>),
partitions => Booted(fun() -> Bs(rabbit_node_monitor:partitions()) end, []),
alarms => Booted(fun() -> [Alarm(A) || A <- rabbit_alarm:get_alarms()] end, []),
draining => W(fun() -> Bs([N || N <- Up, rabbit_maintenance:is_being_drained_consistent_read(N)]) end, []),
flags => W(fun() -> [#{name => B(F), enabled => rabbit_feature_flags:is_enabled(F)} || F <- maps:keys(rabbit_feature_flags:list(all))] end, []),
certificate => T(fun() -> {ok, O} = application:get_env(rabbit, ssl_options), B(proplists:get_value(certfile, O, null)) end, null),
queues => Booted(fun() -> L = Listed(), lists:map(Q, maps:values(maps:from_list(lists:zip(lists:map(fun amqqueue:get_name/1, L), L)))) end, null)
},`;
