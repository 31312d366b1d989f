%% The processes that ts-play runs in a broker: one for each job. They are linked, so they end together.
-module(watchdog).
-export([start/2, stop/0, jobs/3, run/3]).

%% Replaces a running watchdog. Options: `WatchdogOptions` of settings/watchdog.ts, and `version`.
start(#{<<"version">> := Version} = Options, IsBoot) ->
    stop(),
    Caller = self(),
    Series = [list_to_integer(Part) || Part <- lists:sublist(string:lexemes(rabbit_misc:version(), "."), 2)],
    Watchdog = spawn(fun() ->
        group_leader(whereis(init), self()),
        [put(Key, Value) || {Key, Value} <- [{version, Version}, {options, Options}, {is_boot, IsBoot}]],
        register(ts_play_watchdog, self()),
        consumer_timeout(60000, 3001),
        dead_letter_log:quiet(),
        Caller ! {self(), started},
        supervise(Options, Series, none)
    end),
    receive {Watchdog, started} -> ok after 10000 -> error(watchdog_not_started) end.

%% A restart of the broker that a job has begun continues.
stop() ->
    prelude:kill_registered(ts_play_watchdog) andalso
        [consumer_timeout(3001, 60000), logger:remove_primary_filter(ts_play_dead_letters),
         catch isolation:reopen(), catch silent_peers:restore()].

%% An operator's value stays, and the odd number marks ours. In rabbitmq.conf, the key would stop a boot before 4.3.
consumer_timeout(From, To) ->
    application:get_env(rabbit, consumer_disconnected_timeout, 60000) =:= From
        andalso application:set_env(rabbit, consumer_disconnected_timeout, To).

%% Chooses the jobs, and again only if a feature flag or a join changes the metadata store.
supervise(Options, Series, Before) ->
    Store = store(Series, Before),
    Store =:= Before orelse begin
        [{erase(Key), unlink(Pid), exit(Pid, kill)} || {{job, _} = Key, Pid} <- get()],
        [put({job, Name}, spawn_link(fun() -> watchdog_log:can_run(Name, Step) andalso run(Job, Initial, 0) end))
         || {Name, _, _, Step, Initial} = Job <- jobs(Options, Series, Store)]
    end,
    receive Event -> watchdog_log:handle(Event) after 2000 -> ok end,
    supervise(Options, Series, Store).

store(Series, _) when Series < [3, 13] -> mnesia;
store(Series, _) when Series >= [4, 3] -> khepri;
store(_, Before) ->
    case catch {rabbit:is_running() andalso [rabbit_feature_flags:is_enabled(khepri_db, non_blocking)], Before} of
        {[true], _} -> khepri;
        {Flag, _} when Flag =:= [false]; Before =:= none -> mnesia;
        _ -> Before
    end.

%% Each has a name, the milliseconds between its rounds, when it applies, its function, and its first state.
jobs(#{<<"partitions">> := Partitions, <<"peers">> := Peers, <<"exclusive">> := Patience, <<"silent">> := Silence,
       <<"model">> := Model}, Series, Store) ->
    IsMnesia = Store =:= mnesia,
    [{rejoin, 250, always, fun rejoin_loop:step/1, []} || Partitions, IsMnesia] ++ [Job || {true, Job} <- [
        {IsMnesia, {paused, 500, always, fun paused:step/1, []}},
        {IsMnesia and (Series < [4]), {stopped_leaders, 1000, running, fun stopped_leaders:step/1, {[], 0, []}}},
        {not IsMnesia, {isolation, 500, running, fun isolation:step/1, 0}},
        {not IsMnesia, {stranded, 1000, running, fun(Counts) -> stranded:step(Patience, Counts) end, #{}}},
        {Series >= [3, 10], {dead_letter_workers, 1000, running, fun dead_letter_workers:step/1, {[], [], 0}}},
        {Series >= [3, 10], {delay_queues, 10, running, fun delay_queues:step/1, #{}}},
        {Series >= [3, 10], {new_vhosts, 1000, running, fun(Known) -> new_vhosts:step(Model, Known) end, none}},
        {Series >= [4], {default_limit, 1000, running, fun(Before) -> default_limit:step(Model, Before) end, []}},
        {Peers =/= [], {silent_peers, 1000, running, fun(Round) -> silent_peers:step(Peers, Silence, Round) end, 0}}]].

%% An error is expected only if the broker has stopped during the round.
run({Name, Pause, When, Step, Initial} = Job, State, Failures) ->
    receive _ -> ok after Pause -> ok end,
    Applies = fun() -> When =:= always orelse (catch rabbit:is_running()) =/= false end,
    %% The interpreter makes no tail call inside a `try`.
    {Next, Count} = try {case Applies() of true -> Step(State); false -> Initial end, 0}
    catch _:Reason:Stack ->
        Applies() andalso watchdog_log:failed(Name, Reason, Stack, Failures + 1),
        {Initial, Failures + 1}
    end,
    Count < Failures andalso watchdog_log:recovered(Name),
    run(Job, Next, Count).
