%% The migration of one virtual host in place. Each function looks at the broker first, so the job continues
%% wherever an earlier one has ended.
-module(convert).
-export([start/1]).
-import(closing, [open/1, record/1, remember/2]).
-import(prelude, [actor/0]).
-import(staging, [filled/2, is_classic/2, name_of/1]).

start(Job) -> job:start(Job, fun run/1).

run(#{<<"id">> := Id, <<"vhost">> := Vhost, <<"onlyOpen">> := OnlyOpen} = Given) ->
    shovels:stop(),
    IsNew = maps:is_key(<<"plan">>, Given),
    IsNew andalso remember(Vhost, maps:with([<<"plan">>], Given)),
    try case {rabbit_vhost:exists(Vhost), record(Vhost)} of
            % An earlier plan that has not closed it yet is made again, with a new report.
            {true, #{<<"plan">> := Json} = Known} when IsNew; is_map_key(<<"since">>, Known) ->
                #{<<"queues">> := Queues} = Plan = rabbit_json:decode(Json),
                case OnlyOpen of true -> reopen(Id, Vhost, Plan); false -> convert(Id, Vhost, Plan) end,
                IsNew orelse mend_inlets(Vhost, Queues);
            _ -> ok
        end,
        staging:unstage(Vhost),
        closing:forget(Vhost)
    catch _:Why ->
        State = case catch record(Vhost) of
            #{<<"closed">> := true} -> " is closed, and its messages are kept";
            _ -> " is open"
        end,
        job:fail([saved:reason(Why), "\nthe virtual host ", Vhost, State])
    end.

%% Policies change when all queues are replaced: until then the classic ones keep their mirrors.
convert(Id, Vhost, #{<<"queues">> := Queues} = Plan) ->
    Names = [Name || [Name, _] <- Queues, is_classic(Vhost, Name)],
    case Names =/= [] orelse saved:queues(Vhost) =/= [] orelse staging:is_used(Vhost) of
        false -> settle(Vhost, Plan, fun job:fail/1), open(Vhost);
        true ->
            staging:stage(Vhost, filled(Vhost, Names)),
            replace:try_arguments(Vhost, Queues),
            maps:get(<<"closed">>, record(Vhost)) orelse
                remember(Vhost, #{<<"since">> => os:system_time(millisecond)}),
            closing:close(Vhost),
            saved:save(Vhost, Queues),
            replace:replace(Id, Vhost, 20),
            settle(Vhost, Plan, fun job:fail/1),
            closing:unseal(Vhost),
            replace:refill(Id, Vhost),
            saved:retire(Vhost),
            open(Vhost),
            Pause = #{ms => os:system_time(millisecond) - maps:get(<<"since">>, record(Vhost)),
                      queues => length(Queues), classic => remaining(Vhost)},
            job:update_results({pauses, Id}, #{}, fun(Earlier) -> Earlier#{Vhost => Pause} end)
    end.

%% Must get through where convert/3 has failed: a refused queue becomes classic again, and a refused policy is
%% a warning.
reopen(Id, Vhost, Plan) ->
    replace:restore(Id, Vhost),
    Warn = fun(Words) -> saved:note(Id, [Words, "; its queues may lack their limits until you set it"]) end,
    lists:all(fun({Name, _, _, _}) -> is_classic(Vhost, Name) end, saved:queues(Vhost)) orelse
        settle(Vhost, Plan, Warn),
    saved:retire(Vhost),
    closing:admit(Vhost),
    try saved:return(Id, Vhost) after open(Vhost) end.

%% Sets the policies and the default queue type. With `classic` and relaxed checks, a declaration without a
%% type matches both kinds of queues; with `quorum`, only quorum queues.
settle(Vhost, #{<<"policies">> := Policies} = Plan, Refused) ->
    mark_migrated(Vhost),
    [Refused(["the broker refuses the policy ", Name, " on ", Vhost, ": ", job:brief(Answer)])
     || #{<<"name">> := Name} = Policy <- Policies, Answer <- [set_policy(Vhost, Policy)], Answer =/= ok],
    Known = vhost:get_metadata(rabbit_vhost:lookup(Vhost)),
    IsQuorum = remaining(Vhost) =:= [] andalso not maps:get(<<"classicByDefault">>, Plan, false),
    Type = case IsQuorum of true -> <<"quorum">>; false -> <<"classic">> end,
    maps:get(default_queue_type, Known, none) =:= <<"stream">> orelse
        (ok = rabbit_vhost:update_metadata(Vhost, Known#{default_queue_type => Type}, actor())).

mark_migrated(Vhost) ->
    Mark = #{<<"format">> => 1, <<"vhosts">> => lists:usort([Vhost | migrated:vhosts()])},
    ok = rabbit_runtime_parameters:set_global('ts-play-migrated', Mark, actor()).

set_policy(Vhost, #{<<"name">> := Name, <<"pattern">> := Pattern, <<"definition">> := Definition,
                    <<"priority">> := Priority, <<"applyTo">> := To, <<"isOperator">> := IsOperator}) ->
    case {maps:to_list(Definition), IsOperator} of
        {[], false} -> catch rabbit_policy:delete(Vhost, Name, actor()), ok;
        {[], true} -> catch rabbit_policy:delete_op(Vhost, Name, actor()), ok;
        {Keys, false} -> catch rabbit_policy:set(Vhost, Name, Pattern, Keys, Priority, To, actor());
        {Keys, true} -> catch rabbit_policy:set_op(Vhost, Name, Pattern, Keys, Priority, To, actor())
    end.

%% The names of the classic queues that could be quorum queues.
remaining(Vhost) ->
    [name_of(Queue)
     || Queue <- rabbit_amqqueue:list(Vhost), amqqueue:get_type(Queue) =:= rabbit_classic_queue,
        amqqueue:is_durable(Queue), amqqueue:get_exclusive_owner(Queue) =:= none,
        not amqqueue:is_auto_delete(Queue), not prelude:has_prefix(name_of(Queue), <<"amq.">>)].

%% Declares the exchanges of moved messages, which an earlier release deleted after each move.
mend_inlets(Vhost, Queues) ->
    Moved = [Name || [Name, _] <- Queues, not is_classic(Vhost, Name)] ++ staging:staged(Vhost),
    Bare = [Name || Name <- lists:usort(Moved),
                    Inlet <- [rabbit_misc:r(Vhost, exchange, shovels:inlet(Name))],
                    {error, _} <- [rabbit_exchange:lookup(Inlet)]],
    [catch shovels:add_inlet(channels:local(), Vhost, Name) || Name <- filled(Vhost, Bare)],
    channels:disconnect().
