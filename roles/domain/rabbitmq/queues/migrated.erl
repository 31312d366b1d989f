%% The record of the virtual hosts whose queues were migrated in place.
-module(migrated).
-export([vhosts/0]).

vhosts() ->
    case rabbit_runtime_parameters:value_global('ts-play-migrated') of
        not_found -> [];
        Record -> maps:get(<<"vhosts">>, rabbit_data_coercion:to_map(Record), [])
    end.
