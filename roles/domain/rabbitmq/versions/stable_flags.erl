%% The stable feature flags, without khepri_db, which moves all metadata to another store.
-module(stable_flags).
-export([disabled/0, enable/0]).

disabled() ->
    [Name || {Name, Flag} <- maps:to_list(rabbit_feature_flags:list(all)), Name =/= khepri_db,
             maps:get(stability, Flag, stable) =/= experimental, not rabbit_feature_flags:is_enabled(Name)].

enable() ->
    queue_versions:await(),
    [ok = rabbit_feature_flags:enable(Name) || Name <- disabled()],
    ok.
