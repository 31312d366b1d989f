%% Gives a virtual host that was made by hand what site.ts would give it, because its clients come before the next run:
%% the default queue type, the parking queue and the policies. They are copied from the virtual host of the replication policy.
-module(new_vhosts).
-export([step/2]).

%% Model is `VhostModel` of settings/watchdog.ts. The brokers take turns, so that another one acts if the first is frozen.
step(Model, Known) ->
    catch sys:install(rabbit_vhost_sup_sup, {self(), on_start(Model, self()), none}, 1000),
    All = rabbit_vhost:list_names(),
    New = [Vhost || Known =/= none, Vhost <- All -- Known],
    Starting = [Vhost || Vhost <- New, not rabbit_vhost_sup_sup:is_vhost_alive(Vhost)],
    lists:any(fun(Vhost) -> is_unprotected(Model, Vhost) end, New -- Starting) andalso begin
        timer:sleep(3000 * length([Node || Node <- nodes(), Node < node()])),
        await_imports(600),
        [copy(Model, Vhost) || Vhost <- New -- Starting, is_unprotected(Model, Vhost)]
    end,
    All -- Starting.

%% The type of a queue cannot change later, so this runs in the supervisor that starts a virtual host, before any client can connect.
on_start(Model, Job) ->
    fun
        (_, {in, {'$gen_call', _, {start_child, [Vhost]}}}, _) ->
            case is_process_alive(Job) of
                true -> catch set_type(Model, Vhost), erlang:send_after(50, Job, started);
                false -> done
            end;
        (State, _, _) -> State
    end.

%% The client of a classic queue could not declare it again, and an import can still add some.
set_type(#{<<"vhost">> := From, <<"policy">> := Main, <<"isTyped">> := IsTyped} = Model, Vhost) ->
    IsTyped andalso is_unprotected(Model, Vhost) andalso queue_types:default_type(Vhost) =:= <<"classic">>
        andalso not lists:keymember(<<"ha-mode">>, 1, prelude:field(definition, rabbit_policy:lookup(From, Main)))
        andalso rabbit_amqqueue:list(Vhost) =:= [] andalso not is_importing()
        andalso try rabbit_vhost:update_metadata(Vhost, #{default_queue_type => <<"quorum">>}, prelude:actor())
                catch error:undef -> too_old
                end.

%% The exchanges record who has made a virtual host. What ts-play and `rabbitmqctl import_definitions` make is left to site.ts.
is_unprotected(#{<<"vhost">> := From, <<"policy">> := Main, <<"copy">> := Copy} = Model, Vhost) ->
    is_managed(Model) andalso [] =/= [Vhost || {ok, Exchange} <- [rabbit_exchange:lookup(rabbit_misc:r(Vhost, exchange, <<"amq.direct">>))],
                     #{user := User} <- [element(tuple_size(Exchange), Exchange)],
                     User =/= <<"rmq-internal">>, User =/= prelude:actor(), Vhost =/= From,
                     rabbit_policy:lookup(From, Main) =/= not_found, rabbit_policy:lookup(Vhost, Copy) =:= not_found,
                     %% A parking queue would count towards it.
                     rabbit_vhost_limit:queue_limit(Vhost) =:= undefined].

%% An adopted cluster may have a replication policy of the same name, but none of these.
is_managed(#{<<"vhost">> := From, <<"companion">> := Companion, <<"noLimit">> := NoLimit}) ->
    [rabbit_policy:lookup(From, Companion), rabbit_policy:lookup(From, <<"ts-play-parking">>), rabbit_policy:lookup_op(From, NoLimit)]
        =/= [not_found, not_found, not_found].

%% An import in the management UI may bring its own copies. Counts in tenths of a second.
await_imports(Tries) ->
    Tries > 0 andalso is_importing() andalso begin timer:sleep(100), await_imports(Tries - 1) end.

is_importing() ->
    {Answers, _} = rpc:multicall(erlang, apply, [fun() ->
        All = processes(),
        Stacks = lists:zipwith(fun erlang:process_info/2, All, lists:duplicate(length(All), current_stacktrace)),
        binary:match(term_to_binary(Stacks), <<"rabbit_definitions">>) =/= nomatch
    end, []], 2000),
    lists:member(true, Answers).

%% In this order, no queue has a limit whose messages go nowhere, and an unfinished copy has no replication policy.
copy(#{<<"vhost">> := From, <<"policy">> := Main, <<"copy">> := Copy, <<"companion">> := Companion,
       <<"noLimit">> := NoLimit, <<"pattern">> := Pattern, <<"priority">> := Priority}, To) ->
    Policy = fun(Lookup, Set, Name, Changes) ->
        [ok = rabbit_policy:Set(To, NewName, NewPattern, Definition, NewPriority, Kinds, prelude:actor())
         || [_ | _] = Found <- [rabbit_policy:Lookup(From, Name)],
            #{name := NewName, pattern := NewPattern, definition := Definition, priority := NewPriority, 'apply-to' := Kinds}
                <- [maps:merge(maps:from_list(Found), Changes)]]
    end,
    Policy(lookup, set, <<"ts-play-parking">>, #{}),
    Policy(lookup_op, set_op, <<"ts-play-parking">>, #{}),
    copy_parking(From, To),
    Policy(lookup, set, <<"ts-play-unroutable">>, #{}),
    Policy(lookup_op, set_op, NoLimit, #{pattern => Pattern}),
    Policy(lookup, set, Companion, #{pattern => Pattern}),
    Policy(lookup, set, Main, #{name => Copy, pattern => Pattern, priority => Priority}),
    watchdog_log:add("set the policies of the new virtual host ~ts", [To]).

copy_parking(From, To) ->
    Moved = fun({resource, _, Kind, Name}) -> {resource, To, Kind, Name} end,
    [rabbit_amqqueue:declare(Moved(amqqueue:get_name(Queue)), true, false, amqqueue:get_arguments(Queue), none, prelude:actor())
     || Name <- [<<"ts-play.parked">>, <<"ts-play.discarded">>], {ok, Queue} <- [rabbit_amqqueue:lookup({resource, From, queue, Name})]],
    [begin
        rabbit_exchange:declare(Moved(Id), headers, true, false, true, element(7, Exchange), prelude:actor()),
        [ok = rabbit_binding:add({binding, Moved(Id), Key, Moved(Queue), Arguments}, prelude:actor())
         || {binding, _, Key, {resource, _, queue, <<"ts-play.", _/binary>>} = Queue, Arguments} <- rabbit_binding:list_for_source(Id)]
     end || Name <- [<<"ts-play.unroutable">>, <<"ts-play.dead-letters">>], Id <- [{resource, From, exchange, Name}],
            {ok, Exchange} <- [rabbit_exchange:lookup(Id)]].
