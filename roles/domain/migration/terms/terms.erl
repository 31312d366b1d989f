%% Reads and declares definitions as the broker holds them, from RabbitMQ 3.10 on.
-module(terms).
-export([list/0, declare/1, vhosts/0, exchanges/1, rings/1, queue_type/1, unpack/1, add_exchange/1, arrange/1,
         typed/2, without/2]).
-import(prelude, [actor/0]).
-import(rabbit_data_coercion, [to_binary/1]).

%% Without exclusive queues, and without what every virtual host has by itself.
list() ->
    case catch rabbit:is_running() of
        true -> lists:map(fun parameter/1, rabbit_runtime_parameters:list_global()) ++
                    lists:flatmap(fun of_vhost/1, vhosts());
        _ -> null
    end.

%% Without those in which messages wait.
vhosts() ->
    [Name || Name <- rabbit_vhost:list_names(), not prelude:has_prefix(Name, <<"ts-play-migration:">>)].

of_vhost(Vhost) ->
    [exchange(One) || {{resource, _, _, Name}, _, _, _, _, _} = One <- exchanges(Vhost),
                      Name =/= <<>>, not prelude:has_prefix(Name, <<"amq.">>)] ++
    [queue(Queue) || Queue <- cluster:queues(Vhost), amqqueue:get_exclusive_owner(Queue) =:= none] ++
    bindings(Vhost) ++ lists:map(fun parameter/1, rabbit_runtime_parameters:list(Vhost)).

exchanges(Vhost) ->
    [{Name, to_binary(Type), Durable, AutoDelete, Internal, Args}
     || Info <- rabbit_exchange:info_all(Vhost, [name, type, durable, auto_delete, internal, arguments]),
        [{_, Name}, {_, Type}, {_, Durable}, {_, AutoDelete}, {_, Internal}, {_, Args}] <- [Info]].

exchange({{resource, Vhost, _, Name}, Type, Durable, AutoDelete, Internal, Args} = One) ->
    Own = [{type, Type}, {durable, Durable}, {auto_delete, AutoDelete}, {internal, Internal}],
    #{kind => exchange, vhost => Vhost, name => Name, autoDelete => AutoDelete, packed => pack(One),
      properties => properties(Own, Args)}.

queue(Queue) ->
    {{resource, Vhost, _, Name}, Durable, AutoDelete, Args} = One =
        {amqqueue:get_name(Queue), amqqueue:is_durable(Queue), amqqueue:is_auto_delete(Queue),
         amqqueue:get_arguments(Queue)},
    #{kind => queue, vhost => Vhost, name => Name, packed => pack(One), dropped => [],
      type => queue_type(Queue),
      properties => properties([{durable, Durable}, {auto_delete, AutoDelete}], Args)}.

queue_type(Queue) ->
    Types = #{rabbit_classic_queue => classic, rabbit_quorum_queue => quorum, rabbit_stream_queue => stream},
    maps:get(amqqueue:get_type(Queue), Types, amqqueue:get_type(Queue)).

bindings(Vhost) ->
    Places = maps:from_list([{One, #{place => Place}}
                             || Ring <- rings(Vhost),
                                {One, Place} <- lists:zip(Ring, lists:seq(1, length(Ring)))]),
    [(maps:get(One, Places, #{}))#{kind => binding, vhost => Vhost, name => Name, source => Source,
                                   key => Key, to => To, packed => pack(One)}
     || {binding, {resource, _, _, Source}, Key, {resource, _, To, Name}, _} = One
            <- rabbit_binding:list(Vhost), Source =/= <<>>].

parameter(Pairs) ->
    [Vhost, Component, Name] =
        [to_binary(proplists:get_value(Key, Pairs, <<>>)) || Key <- [vhost, component, name]],
    Value = proplists:get_value(value, Pairs),
    #{kind => parameter, vhost => Vhost, component => Component, name => Name,
      digest => erlang:phash2(Value, 1 bsl 32), packed => pack({Vhost, Component, Name, Value})}.

properties(Own, Args) ->
    Text = fun(Term) -> unicode:characters_to_binary(io_lib:format("~0p", [Term])) end,
    Name = fun(Key) -> case unicode:characters_to_binary(Key) of Key -> Key; _ -> Text(Key) end end,
    maps:from_list([{Name(Key), Text(Value)} || {Key, _, Value} <- Args, Key =/= <<"x-queue-type">>] ++
                   [{Key, to_binary(Value)} || {Key, Value} <- Own]).

%% A term as text that is the same in all versions of Erlang.
pack(Term) -> base64:encode(term_to_binary(Term, [{minor_version, 2}])).

unpack(Packed) -> binary_to_term(base64:decode(Packed)).

rings(Vhost) -> [ring(Name) || {Name, <<"x-consistent-hash">>, _, _, _, _} <- exchanges(Vhost)].

%% The bindings of a consistent-hash exchange, in the order in which they make its ring. Of several bindings
%% to one destination, only the first has a weight.
ring({resource, Vhost, exchange, Name} = Source) ->
    Buckets = case catch rabbit_exchange_type_consistent_hash:ring_state(Vhost, Name) of
        {ok, State} -> lists:sort(maps:to_list(element(3, State)));
        _ -> []
    end,
    Shares = lists:foldl(fun({Bucket, To}, Known) ->
        {First, Weight} = maps:get(To, Known, {Bucket, 0}),
        Known#{To => {First, Weight + 1}}
    end, #{}, Buckets),
    Ranked = [{First, To, Key =/= integer_to_binary(Weight), One}
              || {binding, _, Key, To, _} = One <- rabbit_binding:list_for_source(Source),
                 {First, Weight} <- [maps:get(To, Shares, {last, 0})]],
    [Binding || {_, _, _, Binding} <- lists:sort(Ranked)].

%% Makes all edits that the broker takes, stage by stage, and then fails if it has refused some.
declare(Stages) ->
    process_flag(trap_exit, true),
    Refused = lists:append(lists:flatmap(fun
        ([#{<<"kind">> := <<"queue">>} | _] = Queues) -> job:each(fun refusal/1, Queues);
        (Others) -> lists:map(fun refusal/1, Others)
    end, Stages)),
    Refused =:= [] orelse
        error(unicode:characters_to_list(["the broker refuses the " | lists:join("; ", Refused)])).

refusal(#{<<"kind">> := Kind, <<"title">> := Title, <<"packed">> := Packed} = Edit) ->
    Given = case is_list(Packed) of true -> lists:map(fun unpack/1, Packed); false -> unpack(Packed) end,
    case try write(Kind, Given, Edit) catch _:Raised -> Raised end of
        ok -> [];
        {error_string, Words} -> [[Title, ": ", Words]];
        {amqp_error, _, Words, _} -> [[Title, ": ", Words]];
        Why -> [[Title, ": ", job:brief(Why)]]
    end.

write(<<"exchange">>, One, _) -> add_exchange(One), ok;
write(<<"queue">>, {Name, Durable, AutoDelete, Args}, #{<<"type">> := Type, <<"dropped">> := Dropped}) ->
    Typed = typed(without(Args, Dropped), Type),
    case rabbit_amqqueue:declare(Name, Durable, AutoDelete, Typed, none, actor()) of
        {Made, _} when Made =:= new; Made =:= existing -> ok;
        {protocol_error, _, Format, Values} -> {error_string, io_lib:format(Format, Values)};
        Other -> Other
    end;
write(<<"binding">>, One, _) -> rabbit_binding:add(One, actor());
write(<<"unbinding">>, One, _) -> rabbit_binding:remove(One, actor());
write(<<"ring">>, Bindings, _) -> arrange(Bindings), ok;
write(<<"parameter">>, {_, <<>>, Name, Value}, _) ->
    rabbit_runtime_parameters:set_global(binary_to_atom(Name, utf8), Value, actor());
write(<<"parameter">>, {Vhost, Component, Name, Value}, _) ->
    rabbit_runtime_parameters:set(Vhost, Component, Name, Value, none).

typed(Args, Type) -> rabbit_misc:set_table_value(Args, <<"x-queue-type">>, longstr, Type).

without(Args, Keys) -> [Arg || {Key, _, _} = Arg <- Args, not lists:member(Key, Keys)].

%% Declares one of exchanges/1 unless it exists.
add_exchange({Name, Type, Durable, AutoDelete, Internal, Args}) ->
    element(1, rabbit_exchange:lookup(Name)) =:= ok orelse
        rabbit_exchange:declare(Name, rabbit_exchange:check_type(Type), Durable, AutoDelete,
                                Internal, Args, actor()),
    {ok, _} = rabbit_exchange:lookup(Name).

%% Gives a consistent-hash exchange these bindings, in this order, as far as their destinations exist. Each
%% destination is unbound and bound again, which puts it at the end of the ring.
arrange([]) -> ok;
arrange([{binding, Source, _, _, _} | _] = Bindings) ->
    Bound = [One || One <- Bindings, rabbit_binding:add(One, actor()) =:= ok],
    Wanted = destinations(Bound),
    Found = [To || To <- destinations(ring(Source)), lists:member(To, Wanted)],
    [begin
         Own = [One || {binding, _, _, End, _} = One <- Bound, End =:= To],
         [ok = rabbit_binding:remove(One, actor()) || One <- Own],
         [ok = rabbit_binding:add(One, actor()) || One <- Own]
     end || Found =/= Wanted, To <- Wanted].

destinations(Bindings) ->
    lists:foldr(fun({binding, _, _, To, _}, Later) -> [To | Later -- [To]] end, [], Bindings).
