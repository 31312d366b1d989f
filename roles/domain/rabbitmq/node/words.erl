%% Short answers that the scripts of changes need.
-module(words).
-export([maintenance/0, maintenance_support/0, has_alarm/0, node_type/0, cluster_id/0, password_digest/1]).

%% `none` for versions without maintenance mode, or in which it is broken.
maintenance() ->
    case rabbit_misc:version() =/= "3.11.17" andalso code:ensure_loaded(rabbit_maintenance) of
        {module, _} -> cluster:is_drained(node());
        _ -> none
    end.

maintenance_support() ->
    case maintenance() =/= none andalso rabbit_feature_flags:list(disabled) of
        false -> missing;
        #{maintenance_mode_status := _} -> disabled;
        _ -> available
    end.

has_alarm() -> [] =/= cluster:own_alarms().

node_type() -> rabbit_mnesia:node_type().

cluster_id() -> rabbit_nodes:persistent_cluster_id().

%% SHA-256 of the salted hash that the broker stores, in hex.
password_digest(Name) ->
    {ok, User} = rabbit_auth_backend_internal:lookup_user(Name),
    [io_lib:format("~2.16.0b", [Byte]) || <<Byte>> <= crypto:hash(sha256, element(3, User))].
