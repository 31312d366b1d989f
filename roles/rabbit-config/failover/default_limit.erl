%% Keeps the default delivery limit of RabbitMQ 4 from dropping messages between two runs of site.ts, with the operator
%% policy that lifts this limit.
-module(default_limit).
-export([step/2]).

%% Model is `VhostModel` of settings/watchdog.ts. Before has the default policies of the last round.
step(#{<<"noLimit">> := Name, <<"pattern">> := Pattern}, Before) ->
    Policies = [maps:from_list(Policy) || Policy <- rabbit_policy:list_op(), prelude:field(name, Policy) =:= Name],
    [include(Policy, unprotected(Vhost, Pattern)) || #{vhost := Vhost, pattern := Own} = Policy <- Policies, Own =/= Pattern],
    Ours = [{Name, [{<<"queue_pattern">>, <<".*">>}, {<<"delivery_limit">>, 1000000000}]} || Policies =/= []],
    set_defaults(Ours, Before),
    Ours.

%% The broker gives these to a virtual host while it creates it. The operator's own stay, and take precedence.
set_defaults(Ours, Before) ->
    Settings = application:get_env(rabbit, default_policies, []),
    Now = proplists:get_value(operator, Settings, []),
    Wanted = case Now -- (Ours ++ Before) of [] -> Ours; Own -> Own end,
    Wanted =:= Now orelse application:set_env(rabbit, default_policies, lists:keystore(operator, 1, Settings, {operator, Wanted})).

%% The queues led here that site.ts has left out for a dead-letter exchange which they no longer have.
unprotected(Vhost, Pattern) ->
    [Name || Queue <- rabbit_amqqueue:list(Vhost), amqqueue:get_operator_policy(Queue) =:= undefined,
             amqqueue:get_type(Queue) =:= rabbit_quorum_queue, replicas:leader(Queue) =:= node(),
             queue_settings:values(<<"dead-letter-exchange">>, Queue) ++ queue_settings:values(<<"delivery-limit">>, Queue) =:= [],
             {resource, _, _, Name} <- [amqqueue:get_name(Queue)], re:run(Name, Pattern, [{capture, none}]) =:= match].

include(#{vhost := Vhost, name := Name, pattern := Pattern, definition := Definition, priority := Priority, 'apply-to' := To}, Queues) ->
    Names = [["^", re:replace(Queue, "[[:punct:]]", "\\\\&", [global]), "$|"]
             || Queue <- Queues, re:run(Queue, Pattern, [{capture, none}]) =:= nomatch],
    Names =/= [] andalso begin
        watchdog_log:add("lifting the delivery limit of ~b queues on ~ts that have lost their dead-letter exchange", [length(Names), Vhost]),
        ok = rabbit_policy:set_op(Vhost, Name, iolist_to_binary([Names, Pattern]), Definition, Priority, To, prelude:actor())
    end.
