%% Makes a quorum queue with an expiry behave like a classic one, with a function that its leader runs before each event.
-module(queue_expiry).
-export([follow/1, renew/1]).

%% Takes the queues that this broker leads, each with its expiry if it is a delay queue. A queue with consumers does not
%% expire, and would be slowed down.
follow(Queues) ->
    Wanted = maps:from_list([{{Leader, Expiry, Delay}, Queue}
                             || {Queue, Delay} <- Queues, not has_consumers(Queue),
                                Leader <- [whereis(element(1, amqqueue:get_pid(Queue)))], is_pid(Leader),
                                Expiry <- [lists:min(queue_settings:values(<<"expires">>, Queue))]]),
    Before = case put(followed, maps:keys(Wanted)) of undefined -> []; Keys -> Keys end,
    Job = self(),
    [spawn(fun() -> catch sys:remove(Leader, {Job, Key}) end) || {Leader, _, _} = Key <- Before -- maps:keys(Wanted)],
    [spawn(fun() ->
        Now = erlang:monotonic_time(millisecond),
        catch sys:install(Leader, {{Job, Key}, on_event(Job, Queue, Expiry, Delay =/= none), {Now, Now - Expiry}}, infinity),
        renew(Queue)
     end) || {{Leader, Expiry, Delay} = Key, Queue} <- maps:to_list(maps:without(Before, Wanted))].

has_consumers(Queue) ->
    [Row || Row <- ets:lookup(queue_metrics, amqqueue:get_name(Queue)), proplists:get_value(consumers, element(2, Row), 0) > 0] =/= [].

%% A declaration asks the leader for `query_stat`, and counts as a use. With its length, the name does not match
%% `query_stat_dlx`, which RabbitMQ 3.10 asks for with each tick.
%% A leader that was frozen for longer than the expiry deletes its queue as soon as it resumes, although its successor has
%% renewed the queue since. So it ends after a long pause, and restarts as a follower. A leader has a tick every 5 s,
%% and delay_queues.erl asks a delay queue for its length after a quarter of the expiry.
on_event(Job, Queue, Expiry, IsDelay) ->
    Pause = max(Expiry div 2 + 1500, if IsDelay -> 0; true -> 7000 end),
    fun
        ({Last, Renewed}, {in, Event, State}, _) ->
            Now = erlang:monotonic_time(millisecond),
            case is_process_alive(Job) of
                false -> done;
                true when State =:= leader, Now - Last > Pause -> exit(self(), kill), done;
                true when element(1, element(2, Event)) =:= local_query, Now - Renewed > Expiry div 20 ->
                    case binary:match(term_to_binary(Event), <<10, "query_stat">>) of
                        nomatch -> {Now, Renewed};
                        _ -> renew(Queue), {Now, Now}
                    end;
                true -> {Now, Renewed}
            end;
        (Times, _, _) -> Times
    end.

%% Neither command changes anything else. From 4.3, only news of a lost client counts as a use, and this process is no client.
renew(Queue) ->
    spawn(fun() ->
        case [list_to_integer(Part) || Part <- lists:sublist(string:lexemes(rabbit_misc:version(), "."), 2)] < [4, 3] of
            true -> catch rabbit_quorum_queue:policy_changed(element(2, rabbit_amqqueue:lookup(amqqueue:get_name(Queue))));
            false -> ra:pipeline_command(amqqueue:get_pid(Queue), {down, self(), noconnection})
        end
    end).
