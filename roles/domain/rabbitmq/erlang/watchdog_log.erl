%% What the watchdog has done and which of its jobs are broken: the watchdog writes it, and the status reads it.
-module(watchdog_log).
-export([add/2, failed/4, recovered/1, can_run/2, handle/1, read/0]).

%% The watchdog's main process writes, so that a slow disk delays no job.
add(Format, Args) -> tell({log, text(Format, Args)}).

failed(Job, Reason, Stack, Failures) ->
    Kind = if tuple_size(Reason) > 0 -> element(1, Reason); true -> Reason end,
    Text = text("the job ~s has failed: ~0P in ~0p", [Job, Reason, 12, [{M, F} || {M, F, _, _} <- lists:sublist(Stack, 1)]]),
    put({logged, erlang:phash2(Kind, 64)}, true) =:= true orelse tell({log, Text}),
    Failures >= 3 andalso tell({broken, Job, Text}).

recovered(Job) -> tell({recovered, Job}).

%% A job calls most functions only during a fault, and must not stop halfway then.
can_run(Job, Step) ->
    Missing = [text("~s:~s/~b", [M, F, A]) || {M, F, A} <- lists:usort(calls(Step)),
               _ <- [code:ensure_loaded(M)], not erlang:function_exported(M, F, A)],
    Text = text("the job ~s cannot run, because this RabbitMQ lacks ~s", [Job, lists:join(", ", Missing)]),
    [tell(Event) || Missing =/= [], Event <- [{log, Text}, {broken, Job, Text}]] =:= [].

%% An interpreted function carries its syntax tree. Calls in a `try` have a fallback.
calls([Head | Tail]) -> calls(Head) ++ calls(Tail);
calls({Leaf, _, _}) when Leaf =:= atom; Leaf =:= var; Leaf =:= integer; Leaf =:= string -> [];
calls({call, _, {remote, _, {atom, _, M}, {atom, _, F}}, Args}) -> [{M, F, length(Args)} | calls(Args)];
calls(Tuple) when element(1, Tuple) =/= 'try' -> calls([Part || Part <- tuple_to_list(Tuple), not is_atom(Part), not is_integer(Part)]);
calls(Map) when is_map(Map) -> calls(maps:values(Map));
calls(Fun) when is_function(Fun) -> calls(erlang:fun_info(Fun, env));
calls(_) -> [].

tell(Event) -> catch ts_play_watchdog ! Event.

text(Format, Args) -> unicode:characters_to_binary(io_lib:format(Format, Args)).

handle({log, Text}) ->
    logger:warning("ts-play: ~ts", [Text]),
    Earlier = [Entry || #{<<"text">> := Other} = Entry <- recent(), Other =/= Text],
    catch file:write_file(path(), rabbit_json:encode([#{time => os:system_time(second), text => Text} | lists:sublist(Earlier, 19)]));
%% The boot script may have been edited, so site.ts replaces such a watchdog once.
handle({broken, Job, Text}) -> put({broken, Job}, Text), get(is_boot) andalso put(version, <<"broken">>);
handle({recovered, Job}) -> erase({broken, Job});
handle(_) -> ok.

%% Format 1: JSON, newest first. It is a file, because one action ends the VM.
path() -> {ok, [[Home] | _]} = init:get_argument(home), filename:join(Home, ".ts-play-watchdog.1").

recent() -> try {ok, Json} = file:read_file(path()), [_ | _] = rabbit_json:decode(Json) catch _:_ -> [] end.

%% `Watchdog` of rabbit-status/watchdog.ts. Null until the boot script has run.
read() ->
    Entries = try element(2, process_info(whereis(ts_play_watchdog), dictionary)) catch _:_ -> [] end,
    Exists = fun(Name) -> filelib:is_regular("/etc/rabbitmq/ts-play-" ++ Name ++ ".erl") end,
    Names = ["watchdog", "rejoin", "clients"],
    case init:get_status() of
        {started, _} ->
            #{scripts => [list_to_atom(Name) || Name <- Names, Exists(Name)],
              processes => [list_to_atom(Name) || Name <- Names, is_pid(whereis(list_to_atom("ts_play_" ++ Name)))],
              options => proplists:get_value(options, Entries, null), recent => recent(),
              broken => [Text || {{broken, _}, Text} <- Entries]};
        _ -> null
    end.
