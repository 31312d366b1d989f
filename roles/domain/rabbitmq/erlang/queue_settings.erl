-module(queue_settings).
-export([values/2]).

%% What the arguments of a queue and its policies say about a key, which is given without `x-`.
values(Key, Queue) ->
    [Value || {Name, _, Value} <- amqqueue:get_arguments(Queue), Name =:= <<"x-", Key/binary>>]
        ++ [rabbit_policy:get(Key, Queue)] -- [undefined].
