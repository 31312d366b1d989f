%% Long work that a broker does by itself, and what all such work needs.
-module(job).
-export([start/2, state/1, results/1, update_results/3, fail/1, brief/1, hex/1, now_ms/0, retry/2,
         each/2]).

%% Spawns Run(Data). The state of a job is in the memory of its node.
start(#{<<"title">> := Title, <<"data">> := Data, <<"interrupts">> := Interrupts}, Run) ->
    Earlier = [Old || Old <- application:get_env(ts_play, jobs, []), is_process_alive(Old)],
    [exit(Old, kill) || Interrupts, Old <- Earlier],
    Job = spawn(fun() ->
        group_leader(whereis(init), self()),
        process_flag(trap_exit, true),
        [receive {'DOWN', Ref, _, _, _} -> ok end || Old <- Earlier, Ref <- [monitor(process, Old)]],
        lock(),
        End = try Run(Data), done catch throw:{said, Words} -> Words; _:Why -> brief(Why) end,
        End =:= done orelse logger:error("ts-play could not ~ts: ~ts", [Title, End]),
        application:set_env(ts_play, {ended, self()}, End),
        exit(shutdown)
    end),
    application:set_env(ts_play, jobs, [Job | Earlier]),
    application:set_env(ts_play, {job, Title}, Job).

%% One job at a time in the cluster. The lock ends with the process that holds it.
lock() ->
    global:set_lock({ts_play_migration, self()}, [node() | nodes()], 0) orelse
        begin timer:sleep(50 + rand:uniform(100)), lock() end.

state(Title) ->
    Job = application:get_env(ts_play, {job, Title}, none),
    IsAlive = is_pid(Job) andalso is_process_alive(Job),
    case application:get_env(ts_play, {ended, Job}, none) of
        done -> #{state => done};
        none when IsAlive -> #{state => running};
        none -> #{state => lost};
        Why -> #{state => failed, why => Why}
    end.

%% What the jobs of a migration have counted or noted on this node since its start.
results(Id) ->
    Of = fun(Key, Empty) -> application:get_env(ts_play, Key, Empty) end,
    #{moved => Of({moved, Id}, []), pauses => Of({pauses, Id}, #{}), notes => Of({notes, Id}, [])}.

update_results(Key, Empty, Update) ->
    application:set_env(ts_play, Key, Update(application:get_env(ts_play, Key, Empty))).

%% Ends the job with a sentence.
fail(Words) -> throw({said, iolist_to_binary(Words)}).

brief(Term) -> unicode:characters_to_binary(io_lib:format("~0tp", [Term], [{chars_limit, 600}])).

hex(Text) -> iolist_to_binary([io_lib:format("~2.16.0b", [Byte]) || <<Byte>> <= erlang:md5(Text)]).

now_ms() -> erlang:monotonic_time(millisecond).

%% Tries again after an error, but not after fail/1.
retry(Tries, Work) ->
    try Work()
    catch Class:_ when Tries > 1, Class =/= throw -> timer:sleep(500), retry(Tries - 1, Work)
    end.

%% Maps a list with 16 processes at a time. The caller must trap exits.
each(_, []) -> [];
each(Work, Items) ->
    {Batch, Later} = lists:split(min(16, length(Items)), Items),
    Outcome = fun(Item) -> try {done, Work(Item)} catch Class:Why -> {raised, Class, Why} end end,
    Workers = [spawn_link(fun() -> exit(Outcome(Item)) end) || Item <- Batch],
    Ends = [receive {'EXIT', Worker, End} -> End end || Worker <- Workers],
    lists:map(fun result/1, Ends) ++ each(Work, Later).

result({done, Value}) -> Value;
result({raised, Class, Why}) -> erlang:raise(Class, Why, []);
result(End) -> error(End).
