%% Makes the broker give each new virtual host the operator policy that lifts the default delivery limit, if site.ts has
%% set that policy anywhere. Otherwise its quorum queues would drop requeued messages until the next run.
-module(new_vhosts).
-export([step/1]).

%% The operator's own default policies stay, and take precedence. Before has the entries of the last round.
step(Before) ->
    Ours = lists:ukeysort(1, [{Name, [{<<"queue_pattern">>, <<".*">>}, {<<"delivery_limit">>, 1000000000}]}
                              || Policy <- rabbit_policy:list_op(), Name <- [prelude:field(name, Policy)],
                                 re:run(Name, "-no-limit$", [{capture, none}]) =:= match,
                                 prelude:as_map(prelude:field(definition, Policy)) =:= #{<<"delivery-limit">> => 1000000000}]),
    Settings = application:get_env(rabbit, default_policies, []),
    Now = proplists:get_value(operator, Settings, []),
    Wanted = case Now -- (Ours ++ Before) of [] -> Ours; Own -> Own end,
    Wanted =:= Now orelse application:set_env(rabbit, default_policies, lists:keystore(operator, 1, Settings, {operator, Wanted})),
    Ours.
