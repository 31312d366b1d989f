%% Keeps the definitions of a virtual host in its record while queues are replaced, and declares them again.
-module(saved).
-export([save/2, queues/1, retire/1, recreate/3, surround/2, return/2, note/2, reason/1]).
-import(shovels, [called/2, find/2]).
-import(staging, [bind/4]).
-import(terms, [without/2]).

%% Also keeps what depends on the bindings of the queues: auto-delete exchanges, and rings.
save(Vhost, Queues) ->
    Earlier = queues(Vhost),
    New = [{Name, amqqueue:get_arguments(find(Vhost, Name)), Dropped, bindings(Vhost, Name)}
           || [Name, Dropped] <- Queues, staging:is_classic(Vhost, Name),
              not lists:keymember(Name, 1, Earlier)],
    Around = case stored(Vhost, <<"around">>) of [] -> around(Vhost); Known -> Known end,
    store(Vhost, #{<<"queues">> => Earlier ++ New, <<"around">> => Around}).

%% The classic queues, each as {Name, Arguments, Dropped, Bindings}.
queues(Vhost) -> stored(Vhost, <<"queues">>).

%% From now on clients may change the definitions, so only a queue with waiting messages is declared again.
retire(Vhost) -> store(Vhost, #{<<"queues">> => [], <<"around">> => [], <<"retired">> => ever(Vhost)}).

ever(Vhost) -> queues(Vhost) ++ stored(Vhost, <<"retired">>).

stored(Vhost, Key) -> case closing:record(Vhost) of #{Key := Packed} -> terms:unpack(Packed); _ -> [] end.

store(Vhost, Lists) ->
    Pack = fun(_, List) -> base64:encode(term_to_binary(List, [compressed])) end,
    closing:remember(Vhost, maps:map(Pack, Lists)).

bindings(Vhost, Name) ->
    [{Source, Key, Args} || {binding, {resource, _, _, From} = Source, Key, _, Args}
                                <- rabbit_binding:list_for_destination(rabbit_misc:r(Vhost, queue, Name)),
                            From =/= <<>>].

around(Vhost) ->
    Fleeting = [One || {_, _, _, true, _, _} = One <- terms:exchanges(Vhost)],
    [{exchange, One} || One <- Fleeting] ++
    [One || {Name, _, _, _, _, _} <- Fleeting, One <- rabbit_binding:list_for_destination(Name)] ++
    [{ring, One} || One <- terms:rings(Vhost)].

%% Declares a missing queue, and binds it. One whose node is down has its bindings, and takes no new ones.
%% Type is `quorum`, or `{any, Id}`, which falls back to the classic queue.
recreate(Vhost, {Name, _, _, Bindings} = Queue, Type) ->
    find(Vhost, Name) =:= none andalso declare(Vhost, Queue, Type),
    [bind(Source, Key, rabbit_misc:r(Vhost, queue, Name), Args)
     || {Source, Key, Args} <- Bindings -- bindings(Vhost, Name)].

declare(Vhost, {Name, Args, Dropped, _}, quorum) -> staging:declare(Vhost, Name, without(Args, Dropped));
declare(Vhost, {Name, Args, Dropped, _} = Queue, {any, Id}) ->
    try declare(Vhost, Queue, quorum)
    catch _:Why ->
        try classic(Vhost, Name, Args) catch throw:_ -> classic(Vhost, Name, without(Args, Dropped)) end,
        note(Id, [called(Vhost, Name), " is a classic queue again, because it can't be a quorum queue: ",
                  reason(Why)])
    end.

classic(Vhost, Name, Args) ->
    {Queue, Typed} = {rabbit_misc:r(Vhost, queue, Name), terms:typed(Args, <<"classic">>)},
    case catch rabbit_amqqueue:declare(Queue, true, false, Typed, none, prelude:actor()) of
        {Made, _} when Made =:= new; Made =:= existing -> ok;
        Other -> job:fail(["the broker refuses ", called(Vhost, Name), ", also as a classic queue: ",
                           job:brief(Other)])
    end.

%% Puts back the exchanges before Work, and their bindings and rings after it.
surround(Vhost, Work) ->
    Known = stored(Vhost, <<"around">>),
    [terms:add_exchange(One) || {exchange, One} <- Known],
    Work(),
    [bind(Source, Key, To, Args)
     || {binding, Source, Key, To, Args} <- Known, element(1, rabbit_exchange:lookup(To)) =:= ok],
    [terms:arrange(One) || {ring, One} <- Known].

%% Moves all waiting messages back.
return(Id, Vhost) ->
    Known = ever(Vhost),
    [recreate(Vhost, lists:keyfind(Name, 1, Known ++ [{Name, [], [], []}]), {any, Id})
     || Name <- staging:staged(Vhost), find(Vhost, Name) =:= none, staging:is_waiting(Vhost, Name)],
    staging:move_back(Id, Vhost, staging:staged(Vhost)).

%% A warning for the end of the run.
note(Id, Words) ->
    Add = fun(Earlier) -> lists:usort([iolist_to_binary(Words) | Earlier]) end,
    global:trans({ts_play_notes, self()}, fun() -> job:update_results({notes, Id}, [], Add) end, [node()]).

reason({said, Words}) -> Words;
reason(Why) -> job:brief(Why).
