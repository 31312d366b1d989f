%% Guards the feature flag rabbitmq_4.0.0. With that flag, channels send commands that the state machine of
%% RabbitMQ 3.x does not know: a quorum queue that still runs it confirms and drops messages, and crashes
%% permanently when a consumer subscribes. A queue switches some seconds after all its members are upgraded.
%% See https://github.com/rabbitmq/rabbitmq-server/issues/17504.
-module(queue_versions).
-export([await/0, await_for/1]).

await() -> await_for(60).

%% Returns as soon as feature flags can be enabled safely. Fails after Seconds, and names the queues.
await_for(Seconds) ->
    Flag = 'rabbitmq_4.0.0',
    not rabbit_feature_flags:is_enabled(Flag) andalso rabbit_feature_flags:is_supported(Flag)
        andalso await_until(erlang:monotonic_time(millisecond) + Seconds * 1000).

await_until(Deadline) ->
    Outdated = [Queue || Queue <- rabbit_amqqueue:list(), replicas:type(Queue) =:= quorum, is_outdated(Queue)],
    case {Outdated, erlang:monotonic_time(millisecond) < Deadline} of
        {[], _} -> ok;
        {_, true} -> timer:sleep(250), await_until(Deadline);
        {_, false} -> error(explanation(Outdated))
    end.

%% A queue whose leader does not answer counts as outdated.
is_outdated(Queue) ->
    Arguments = [amqqueue:get_pid(Queue), [effective_machine_version]],
    case rpc:call(replicas:leader(Queue), ra_counters, counters, Arguments, 5000) of
        #{effective_machine_version := Version} -> Version < 4;
        _ -> true
    end.

explanation(Queues) ->
    Names = [[Name, " in ", Vhost] || Queue <- lists:sublist(Queues, 10),
                                      {resource, Vhost, _, Name} <- [amqqueue:get_name(Queue)]],
    iolist_to_binary(
        ["the feature flag rabbitmq_4.0.0 would break ", integer_to_list(length(Queues)),
         " quorum queue(s) with the state machine of RabbitMQ 3.x: ", lists:join(", ", Names),
         ". Find their stopped members with rabbitmq-queues quorum_status, start or delete these members,",
         " and run the playbook again"]).
