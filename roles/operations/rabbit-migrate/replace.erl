%% Replaces the classic queues of a closed virtual host.
%%
%% Arguments and bindings are in the record of the virtual host before a queue is deleted. Only an empty queue
%% without consumers is deleted, which the queue checks itself. While queues are missing:
%% - other queues with a dead-letter exchange are suspended, because the broker drops those without a route;
%% - auto-delete exchanges are bound to one of ours, because they would go with their last binding.
-module(replace).
-export([try_arguments/2, replace/3, refill/2, restore/2]).
-import(job, [each/2, fail/1]).
-import(prelude, [actor/0]).
-import(saved, [recreate/3, surround/2]).
-import(shovels, [called/2, find/2]).
-import(staging, [filled/2, is_classic/2, place/1]).

%% Declares one quorum queue for each set of arguments, before anything is closed.
try_arguments(Vhost, Queues) ->
    Kinds = [{lists:sort([Key || {Key, _, _} <- Args]), {Name, Args}}
             || [Name, Dropped] <- Queues, is_classic(Vhost, Name),
                All <- [amqqueue:get_arguments(find(Vhost, Name))],
                Args <- [terms:without(All, [<<"x-queue-type">> | Dropped])], Args =/= []],
    each(fun({Name, Args}) ->
        Trial = <<"ts-play.trial.", (job:hex(Name))/binary>>,
        try staging:declare(place(Vhost), Trial, Args)
        catch throw:{said, Why} ->
            fail([called(Vhost, Name), " can't be a quorum queue with its arguments: ", Why])
        end,
        [rabbit_amqqueue:delete(Queue, false, false, actor())
         || Queue <- [find(place(Vhost), Trial)], Queue =/= none]
    end, maps:values(maps:from_list(Kinds))).

replace(Id, Vhost, Tries) ->
    Names = [Name || {Name, _, _, _} <- saved:queues(Vhost), is_classic(Vhost, Name)],
    empty(Id, Vhost, Names),
    keep_exchanges(Vhost),
    Senders = dead_lettering(Vhost, Names),
    suspended:during(Senders, fun() ->
        % Dead letters came until now. A queue that still has messages could send one to a missing queue.
        Senders =:= [] orelse empty(Id, Vhost, Names),
        filled(Vhost, Names) =:= [] andalso each(fun(Queue) -> swap(Vhost, Queue) end, saved:queues(Vhost))
    end),
    case [Name || Name <- Names, is_classic(Vhost, Name)] of
        [] -> release_exchanges(Vhost);
        Left when Tries =:= 1 ->
            fail([called(Vhost, hd(filled(Vhost, Left) ++ Left)),
                  " keeps getting messages or consumers, although its virtual host is closed"]);
        _ -> replace(Id, Vhost, Tries - 1)
    end.

empty(Id, Vhost, Names) ->
    case filled(Vhost, Names) of
        [] -> ok;
        Filled -> closing:unseal(Vhost), staging:move_out(Id, Vhost, Filled)
    end,
    closing:seal(Vhost).

swap(Vhost, {Name, _, _, _} = Queue) ->
    {IfUnused, IfEmpty} = {true, true},
    is_classic(Vhost, Name) andalso rabbit_amqqueue:delete(find(Vhost, Name), IfUnused, IfEmpty, actor()),
    recreate(Vhost, Queue, quorum).

keep_exchanges(Vhost) ->
    Ways = [{Source, {Key, Args}}
            || {_, _, _, Bindings} <- saved:queues(Vhost), {Source, Key, Args} <- Bindings],
    [staging:bind(Source, Key, staging:fanout(Vhost, <<"ts-play.keeper">>), Args)
     || {Source, {Key, Args}} <- maps:to_list(maps:from_list(Ways)),
        {ok, Found} <- [rabbit_exchange:lookup(Source)],
        rabbit_exchange:info(Found, [auto_delete]) =:= [{auto_delete, true}]].

release_exchanges(Vhost) ->
    rabbit_exchange:delete(rabbit_misc:r(Vhost, exchange, <<"ts-play.keeper">>), false, actor()).

%% The processes of the queues that may dead-letter a message.
dead_lettering(Vhost, Except) ->
    Others = [staging:name_of(Queue) || Queue <- rabbit_amqqueue:list(Vhost),
                                        amqqueue:get_type(Queue) =/= rabbit_stream_queue,
                                        staging:has(<<"dead-letter-exchange">>, Queue)],
    [{amqqueue:qnode(Queue), amqqueue:get_pid(Queue)}
     || Name <- filled(Vhost, Others -- Except), Queue <- [find(Vhost, Name)], Queue =/= none].

%% Queues that expire are filled last.
refill(Id, Vhost) ->
    {Expiring, Lasting} = staging:by_expiry(Vhost, [Name || {Name, _, _, _} <- saved:queues(Vhost)]),
    surround(Vhost, fun() -> ok end),
    staging:move_back(Id, Vhost, Lasting),
    surround(Vhost, fun() ->
        [revive(Vhost, Queue) || {Name, _, _, _} = Queue <- saved:queues(Vhost), lists:member(Name, Expiring)]
    end),
    saved:return(Id, Vhost).

%% Asking an empty queue for a message counts as a use.
revive(Vhost, {Name, _, _, _} = Queue) ->
    recreate(Vhost, Queue, quorum),
    shovels:count(Vhost, Name) =:= 0 andalso
        (catch channels:call(channels:local(), Vhost, {'basic.get', 0, Name, false})),
    channels:disconnect().

%% Declares the missing queues, of any type.
restore(Id, Vhost) ->
    surround(Vhost, fun() ->
        each(fun(Queue) -> recreate(Vhost, Queue, {any, Id}) end, saved:queues(Vhost)),
        release_exchanges(Vhost)
    end).
