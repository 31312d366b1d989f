%% RabbitMQ 4 compares each quorum queue with its policy every five seconds. If the queue has a dead-letter strategy
%% but no dead-letter exchange, it logs a warning each time, and no setting turns off only this warning.
-module(dead_letter_log).
-export([quiet/0]).

%% Drops that warning while the watchdog runs.
quiet() ->
    logger:add_primary_filter(ts_play_dead_letters, {fun
        (#{msg := {"Disabling dead-lettering for " ++ _, [_, <<"at-least-once">>]}}, _) -> stop;
        (_, _) -> ignore
    end, []}).
