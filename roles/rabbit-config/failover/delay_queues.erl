%% Keeps a delay queue from expiring while it has messages, also dead letters that wait for their target.
%% The broker still deletes the queue once it has been empty for its expiry.
-module(delay_queues).
-export([step/1, expiry/1]).

%% The expiry of a queue that has its own dead-letter exchange, or none. The delay may be a property of each message.
expiry(Queue) ->
    case queue_settings:values(<<"dead-letter-exchange">>, Queue) -- [<<"ts-play.dead-letters">>] of
        [] -> none;
        _ -> lists:min([none | queue_settings:values(<<"expires">>, Queue)])
    end.

%% A round takes a second. Renewed has the time of the last renewal for each queue that this broker leads.
step(Renewed) ->
    catch register(ts_play_delay_queues, self()),
    All = rabbit_amqqueue:list(),
    Quorum = proplists:get_all_values(rabbit_quorum_queue, lists:zip(lists:map(fun amqqueue:get_type/1, All), All)),
    Expiring = [{Queue, expiry(Queue)}
                || Queue <- Quorum, lists:keymember(<<"x-expires">>, 1, amqqueue:get_arguments(Queue))
                       orelse rabbit_policy:get(<<"expires">>, Queue) =/= undefined, replicas:leader(Queue) =:= node()],
    queue_expiry:follow(Expiring),
    Led = [Each || {_, Expiry} = Each <- Expiring, Expiry =/= none],
    Now = erlang:monotonic_time(millisecond),
    Times = [{Queue, Expiry, renewed(Queue, Expiry, maps:get(amqqueue:get_name(Queue), Renewed, never), Now)}
             || {Queue, Expiry} <- Led],
    Due = [Each || {_, Expiry, At} = Each <- Times, Now - At > Expiry - 2000, Now - At < Expiry + 15000],
    maps:from_list([{amqqueue:get_name(Queue), At} || {Queue, _, At} <- Times] ++ watch(Due, Now + 1000)).

%% The broker can delete these queues at any moment, so a new message has to be noticed at once.
watch(Due, Until) ->
    Now = erlang:monotonic_time(millisecond),
    Filled = [Each || {Queue, _, _} = Each <- Due, has_messages(Queue)],
    Renewed = [{amqqueue:get_name(Queue), renew(Queue, Now)} || {Queue, _, _} <- Filled],
    if Now >= Until -> Renewed;
       Due =:= [] -> timer:sleep(Until - Now), Renewed;
       true -> timer:sleep(10), Renewed ++ watch(Due -- Filled, Until)
    end.

renewed(Queue, _, never, Now) -> renew(Queue, Now);
renewed(Queue, Expiry, At, Now) ->
    case Now - At > Expiry div 4 andalso has_messages(Queue) of true -> renew(Queue, Now); false -> At end.

has_messages(Queue) ->
    case replicas:messages(Queue, 200) of unknown -> false; Count -> Count > 0 end.

renew(Queue, Now) -> queue_expiry:renew(Queue), Now.
