%% How the queues of a virtual host are replicated. Patterns are matched with the broker's own engine.
-module(replication).
-export([unreplicated/3, to_copy/3, occupied/0, losing_mirrors/3]).
-import(prelude, [field/2]).

%% The queues that match the policy but are not replicated as wanted. Members is null for mirrors.
unreplicated(#{<<"vhost">> := Vhost, <<"name">> := Name, <<"pattern">> := Pattern} = Policy, Members, Shown) ->
    Queues = matching(rabbit_amqqueue:list(Vhost), Pattern),
    Found = lists:keysort(1, [{name(Queue), Queue} || Queue <- Queues, not is_right(Queue, Name, Members)]),
    #{total => length(Found), queues => [describe(Queue) || {_, Queue} <- lists:sublist(Found, Shown)],
      rivals => rivals(Policy, Queues)}.

is_right(Queue, Policy, Members) ->
    case amqqueue:get_type(Queue) of
        rabbit_classic_queue -> Members =:= null andalso is_shared(Queue) andalso applied(Queue) =:= Policy;
        rabbit_quorum_queue -> Members =:= null orelse members(Queue) >= Members;
        _ -> true
    end.

describe(Queue) ->
    #{name => name(Queue), type => amqqueue:get_type(Queue), durable => amqqueue:is_durable(Queue),
      exclusive => not is_shared(Queue), autoDelete => amqqueue:is_auto_delete(Queue),
      members => members(Queue), policy => applied(Queue)}.

%% Policies of the same priority with another pattern, each with a queue for which the two compete.
rivals(#{<<"vhost">> := Vhost, <<"name">> := Name, <<"pattern">> := Pattern, <<"priority">> := Priority,
         <<"applyTo">> := ApplyTo}, Queues) ->
    [#{name => Rival, queue => lists:min(Both)}
     || Other <- rabbit_policy:list(Vhost), Rival <- [field(name, Other)], Rival =/= Name,
        field(priority, Other) =:= Priority, field(pattern, Other) =/= Pattern,
        [_ | _] = Both <- [[name(Queue) || Queue <- matching(Queues, field(pattern, Other)),
                                           lists:member(applied(Queue), [Name, Rival]),
                                           covers(ApplyTo, Queue), covers(field('apply-to', Other), Queue)]]].

covers(<<"classic_queues">>, Queue) -> amqqueue:get_type(Queue) =:= rabbit_classic_queue;
covers(<<"quorum_queues">>, Queue) -> amqqueue:get_type(Queue) =:= rabbit_quorum_queue;
covers(<<"streams">>, Queue) -> amqqueue:get_type(Queue) =:= rabbit_stream_queue;
covers(ApplyTo, _) -> ApplyTo =/= <<"exchanges">>.

%% What is in the queues that match and have fewer copies than wanted. Null wants one on each node.
to_copy(Vhost, Pattern, Wanted) ->
    Up = length(cluster:up()),
    Copies = case Wanted of null -> Up; _ -> min(Wanted, Up) end,
    Full = [{Messages, Queue} || Queue <- matching(rabbit_amqqueue:list(Vhost), Pattern), can_mirror(Queue),
                                 length(amqqueue:get_slave_pids(Queue)) + 1 < Copies,
                                 {_, _, _, Messages, _} <- metrics(queue_coarse_metrics, Queue), Messages > 0],
    #{queues => length(Full), messages => lists:sum([Messages || {Messages, _} <- Full]),
      bytes => lists:sum([proplists:get_value(message_bytes, Pairs, 0)
                          || {_, Queue} <- Full, {_, Pairs, _} <- metrics(queue_metrics, Queue)])}.

%% The counters are in tables of the node that runs the queue, so a queue that hangs can't block this.
metrics(Table, Queue) ->
    Rows = rpc:call(node(amqqueue:get_pid(Queue)), ets, lookup, [Table, amqqueue:get_name(Queue)], 5000),
    case Rows of [_] -> Rows; _ -> [] end.

%% The virtual hosts with queues, and those with durable classic queues that no policy mirrors.
occupied() ->
    true = rabbit:is_running(),
    Queues = rabbit_amqqueue:list(),
    Mirrors = rabbit_misc:version() < "4",
    Durable = lists:filter(fun amqqueue:is_durable/1, Queues),
    %% The interpreter is slow, so it examines only one queue for each combination of these properties.
    Keys = lists:foldl(fun(Get, Others) -> lists:zip(lists:map(Get, Durable), Others) end,
                       lists:map(fun amqqueue:get_vhost/1, Durable),
                       [fun amqqueue:get_type/1, fun amqqueue:get_exclusive_owner/1, fun amqqueue:get_policy/1,
                        fun amqqueue:get_operator_policy/1]),
    Single = [Queue || Queue <- maps:values(maps:from_list(lists:zip(Keys, Durable))), can_mirror(Queue),
                       not Mirrors orelse rabbit_policy:get(<<"ha-mode">>, Queue) =:= undefined],
    #{used => lists:usort(lists:map(fun amqqueue:get_vhost/1, Queues)),
      unreplicated => lists:usort(lists:map(fun amqqueue:get_vhost/1, Single))}.

%% The queues that have mirrors with the policies Before, and none with the policies After. Both lists begin with
%% the highest priority. An operator policy with ha-mode takes precedence over them.
losing_mirrors(Before, After, Shown) ->
    Lost = lists:sort([{amqqueue:get_vhost(Queue), name(Queue), Policy, Previous}
                       || Queue <- rabbit_amqqueue:list(), can_mirror(Queue),
                          {Policy, false} <- [first_match(After, Queue)], {Previous, true} <- [first_match(Before, Queue)],
                          not sets_mirrors(amqqueue:get_operator_policy(Queue))]),
    #{total => length(Lost),
      takers => lists:usort([#{vhost => Vhost, name => Policy}
                             || {Vhost, _, Policy, Previous} <- Lost, Policy =/= Previous]),
      queues => [#{vhost => Vhost, name => Name, policy => Policy}
                 || {Vhost, Name, Policy, _} <- lists:sublist(Lost, Shown)]}.

first_match(Policies, Queue) ->
    hd([{Name, Mirrors}
        || #{<<"vhost">> := Vhost, <<"name">> := Name, <<"pattern">> := Pattern, <<"mirrors">> := Mirrors} <- Policies,
           Vhost =:= amqqueue:get_vhost(Queue), (catch re:run(name(Queue), Pattern, [{capture, none}])) =:= match]
       ++ [{null, false}]).

sets_mirrors([_ | _] = Policy) -> lists:keymember(<<"ha-mode">>, 1, rabbit_data_coercion:to_proplist(field(definition, Policy)));
sets_mirrors(_) -> false.

matching(Queues, Pattern) ->
    {ok, Compiled} = re:compile(Pattern),
    [Queue || Queue <- Queues, re:run(name(Queue), Compiled, [{capture, none}]) =:= match].

name(Queue) -> element(4, amqqueue:get_name(Queue)).
is_shared(Queue) -> amqqueue:get_exclusive_owner(Queue) =:= none.
can_mirror(Queue) -> amqqueue:get_type(Queue) =:= rabbit_classic_queue andalso is_shared(Queue).
applied(Queue) -> case amqqueue:get_policy(Queue) of [_ | _] = Pairs -> field(name, Pairs); _ -> null end.

members(Queue) ->
    case amqqueue:get_type(Queue) of
        rabbit_quorum_queue -> length(replicas:members(Queue));
        _ -> 0
    end.
