%% What the programs for a broker share.
-module(prelude).
-export([kill_registered/1, attempt/2, running/2, within/3, query_lists/2,
         text/1, texts/1, field/2, as_map/1, has_prefix/2, actor/0]).

%% The result of Fun, or Default if it fails, as a function does that this version of RabbitMQ lacks.
attempt(Fun, Default) ->
    try Fun() catch _:_ -> Default end.

%% Like attempt/2, but Default unless the application runs.
running(Fun, Default) ->
    try true = rabbit:is_running(), Fun() catch _:_ -> Default end.

%% Like attempt/2, but also Default if Fun takes longer, as when it asks a process that hangs.
within(Milliseconds, Fun, Default) ->
    case rpc:call(node(), erlang, apply, [Fun, []], Milliseconds) of {badrpc, _} -> Default; Result -> Result end.

%% Runs queries that return lists, and maps their keys to the results. A failed query gives an empty list.
%% If State is `running`, its key is also listed under `unknown`, so that it is not taken for "none".
query_lists(State, Queries) ->
    Results = [{Key, try Query() catch _:_ -> failed end} || {Key, Query} <- Queries],
    maps:from_list([{unknown, [Key || State =:= running, {Key, Result} <- Results, not is_list(Result)]}
                    | [{Key, if is_list(Result) -> Result; true -> [] end} || {Key, Result} <- Results]]).

%% An atom or a string as a string of JSON. Anything else, and null, stays as it is.
text(null) -> null;
text(Atom) when is_atom(Atom) -> atom_to_binary(Atom, utf8);
text(List) when is_list(List) -> unicode:characters_to_binary(List);
text(Other) -> Other.

texts(List) -> lists:map(fun text/1, List).

%% A value of a list of pairs, or null.
field(Key, Pairs) -> proplists:get_value(Key, Pairs, null).

%% A list of pairs as an object of JSON, also if it is empty.
as_map(Pairs) when is_list(Pairs) -> maps:from_list(Pairs);
as_map(Other) -> Other.

has_prefix(Text, Prefix) -> binary:longest_common_prefix([Text, Prefix]) =:= byte_size(Prefix).

%% The user that the broker's log and events name for our changes.
actor() -> <<"ts-play">>.

%% Waits until the process has ended. Returns whether it ran.
kill_registered(Name) ->
    case whereis(Name) of
        undefined -> false;
        Pid -> Gone = monitor(process, Pid), exit(Pid, kill), receive {'DOWN', Gone, _, _, _} -> true end
    end.
