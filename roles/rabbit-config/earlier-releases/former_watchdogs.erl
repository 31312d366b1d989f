%% Ends the two watchdogs of the releases before 0.3.0 in a running broker, and reverts what they have left.
-module(former_watchdogs).
-export([stop/0]).

stop() ->
    prelude:kill_registered(ts_play_rejoin),
    prelude:kill_registered(ts_play_clients) andalso begin
        catch persistent_term:get(ts_play_closed) andalso persistent_term:erase(ts_play_closed)
            andalso persistent_term:put(ts_play_suspended, [Ref || {Ref, _} <- ranch_server:get_listener_sups()]),
        catch rabbit:is_running() andalso clients:untrack(node(), fun(Pid) -> node(Pid) =:= node() andalso not is_process_alive(Pid) end),
        catch isolation:reopen(),
        catch reset_timeout(dead_letter_worker_publisher_confirm_timeout)
    end.

%% Each dead-letter worker has a copy of the timeout, and a restart of the worker could duplicate messages.
reset_timeout(Key) ->
    {ok, 3001} = application:get_env(rabbit, Key),
    application:set_env(rabbit, Key, 180000),
    Reset = fun(State) -> list_to_tuple([case Field of 3001 -> 180000; _ -> Field end || Field <- tuple_to_list(State)]) end,
    [catch sys:replace_state(Worker, Reset) || {_, Worker, _, _} <- supervisor:which_children(rabbit_fifo_dlx_sup)].
