%% The processes that rabbit_client_failover runs in a broker. They are linked, so they end together.
-module(client_watchdog).
-export([start/1, stop/0]).

%% Starts the watchdog, in place of one that runs.
start(Version) ->
    stop(),
    Caller = self(),
    Watchdog = spawn(fun() ->
        group_leader(whereis(init), self()),
        put(version, Version),
        register(ts_play_clients, self()),
        [application:set_env(rabbit, Key, Short) || {Key, Default, Short} <- timeouts(),
                                                    application:get_env(rabbit, Key, Default) =:= Default],
        dead_letter_log:quiet(),
        spawn_link(fun() -> silent_peers:watch() end),
        spawn_link(fun() -> stranded:watch() end),
        spawn_link(fun() -> paused:watch() end),
        spawn_link(fun() -> stopped_leaders:watch() end),
        spawn_link(fun() -> dead_letter_workers:watch([]) end),
        Caller ! {self(), started},
        isolation:watch(0)
    end),
    receive {Watchdog, started} -> ok after 10000 -> error(watchdog_not_started) end.

stop() ->
    case whereis(ts_play_clients) of
        undefined -> ok;
        Old ->
            Gone = monitor(process, Old),
            exit(Old, kill),
            receive {'DOWN', Gone, _, _, _} -> ok end,
            [application:set_env(rabbit, Key, Default) || {Key, Default, Short} <- timeouts(),
                                                          application:get_env(rabbit, Key) =:= {ok, Short}],
            isolation:reopen()
    end.

%% How long a quorum queue reserves messages for a consumer on a lost broker, and waits before it resends a dead letter.
%% An operator's value stays, and the odd number distinguishes ours from it.
%% In rabbitmq.conf, these keys would stop the boot of versions that don't know them.
timeouts() ->
    [{consumer_disconnected_timeout, 60000, 3001}, {dead_letter_worker_publisher_confirm_timeout, 180000, 3001}].
