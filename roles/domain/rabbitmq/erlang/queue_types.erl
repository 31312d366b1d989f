%% What depends on the default queue type of a virtual host.
-module(queue_types).
-export([own/1, state/2, held/2, depending/1, default_type/1]).

%% The default type that a virtual host sets, or null. An export and import can store "no type" as a string.
own(Vhost) ->
    case prelude:text(vhost:get_default_queue_type(rabbit_vhost:lookup(Vhost))) of
        None when None =:= <<"undefined">>; None =:= <<>> -> null;
        Type -> Type
    end.

state(Vhost, Wanted) ->
    #{running => prelude:running(fun() -> true end, false),
      exists => prelude:attempt(fun() -> rabbit_vhost:exists(Vhost) end, false),
      set => try own(Vhost) catch _:_ -> null end,
      held => prelude:attempt(fun() -> held(Vhost, Wanted) end, null)}.

%% The queues that clients could not declare again if the default type became Wanted. If a declaration has
%% no type, the broker adds the default type and compares the result with the existing queue. It does so
%% only if that type can have such a queue: durable, not exclusive, not auto-delete. The broker doesn't
%% record whether the client set the type. Clients can't declare names that begin with `amq.`, and none
%% declares the parking queue. Only the broker's relaxed check accepts a quorum queue as a classic one.
held(Vhost, Wanted) ->
    Now = default_type(Vhost),
    IsRelaxed = application:get_env(rabbit, quorum_relaxed_checks_on_redeclaration, false) =:= true,
    Fits = Now =:= Wanted orelse (IsRelaxed andalso {Now, Wanted} =:= {<<"quorum">>, <<"classic">>}),
    Names = lists:sort([Name || not Fits, Queue <- cluster:queues(Vhost), amqqueue:is_durable(Queue),
                                amqqueue:get_exclusive_owner(Queue) =:= none,
                                not amqqueue:is_auto_delete(Queue), short(amqqueue:get_type(Queue)) =:= Now,
                                {resource, _, _, Name} <- [amqqueue:get_name(Queue)],
                                not prelude:has_prefix(Name, <<"amq.">>), not prelude:has_prefix(Name, <<"ts-play.">>)]),
    #{vhost => Vhost, now => Now, total => length(Names), names => lists:sublist(Names, 10)}.

%% The same for each virtual host that has no default type of its own.
depending(Wanted) ->
    try
        true = rabbit:is_running(),
        [held(Vhost, Wanted) || Vhost <- rabbit_vhost:list_names(), own(Vhost) =:= null]
    catch _:_ -> []
    end.

default_type(Vhost) ->
    try short(rabbit_vhost:default_queue_type(Vhost, rabbit_classic_queue))
    catch _:_ ->
        try own(Vhost) of
            null -> <<"classic">>;
            Type -> short(Type)
        catch _:_ -> <<"classic">>
        end
    end.

short(Type) ->
    case re:run(prelude:text(Type), "^rabbit_(.+)_queue$", [{capture, [1], binary}]) of
        {match, [Short]} -> Short;
        _ -> prelude:text(Type)
    end.
