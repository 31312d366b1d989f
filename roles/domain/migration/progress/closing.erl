%% Keeps clients out of a virtual host, and lets them in again. Its record is a global parameter with what it
%% had before. The record is written before each change, and is on all nodes.
-module(closing).
-export([unfinished/0, record/1, remember/2, forget/1, close/1, seal/1, unseal/1, admit/1, open/1]).
-import(job, [fail/1, now_ms/0]).
-import(prelude, [actor/0, field/2]).
-import(rabbit_data_coercion, [to_binary/1, to_map/1]).

unfinished() ->
    case catch rabbit:is_running() of
        true -> [maps:with([<<"vhost">>, <<"closed">>], to_map(field(value, One)))
                 || One <- rabbit_runtime_parameters:list_global(),
                    <<"ts-play-closed:", _/binary>> <- [to_binary(field(name, One))]];
        _ -> null
    end.

record_name(Vhost) -> binary_to_atom(<<"ts-play-closed:", (job:hex(Vhost))/binary>>, utf8).

record(Vhost) ->
    case rabbit_runtime_parameters:value_global(record_name(Vhost)) of
        not_found -> none;
        Value ->
            case to_map(Value) of
                #{<<"format">> := 1} = Known -> Known;
                _ -> fail(["a newer ts-play has closed the virtual host ", Vhost])
            end
    end.

remember(Vhost, More) ->
    Known = case record(Vhost) of
        none -> #{<<"format">> => 1, <<"vhost">> => Vhost, <<"closed">> => false};
        Found -> Found
    end,
    ok = rabbit_runtime_parameters:set_global(record_name(Vhost), maps:merge(Known, More), actor()).

forget(Vhost) ->
    record(Vhost) =:= none orelse rabbit_runtime_parameters:clear_global(record_name(Vhost), actor()).

%% Removes its permissions and closes its connections. The broker's own shovels need no permissions.
close(Vhost) ->
    Present = [maps:from_list([{atom_to_binary(Key, utf8), Value} || {Key, Value} <- Grant])
               || Grant <- rabbit_auth_backend_internal:list_vhost_permissions(Vhost)],
    Users = [User || #{<<"user">> := User} <- Present],
    {Saved, Own} = case record(Vhost) of
        #{<<"closed">> := true, <<"permissions">> := Before, <<"limits">> := Limits} -> {Before, Limits};
        #{<<"unlimited">> := true, <<"limits">> := Limits} -> {[], Limits};
        _ -> {[], limits(Vhost)}
    end,
    Removed = [Grant || #{<<"user">> := User} = Grant <- Saved, not lists:member(User, Users)],
    remember(Vhost, #{<<"closed">> => true, <<"limits">> => Own, <<"permissions">> => Present ++ Removed}),
    [rabbit_auth_backend_internal:clear_permissions(User, Vhost, actor()) || User <- Users],
    kick(Vhost, [], false, 0).

%% A connection is listed a moment after it has opened. When the broker has closed one,
%% its channels have ended.
kick(Vhost, Handled, IsLast, Rounds) ->
    case rabbit_connection_tracking:list(Vhost) -- Handled of
        [] when IsLast -> ok;
        [] -> timer:sleep(100), kick(Vhost, Handled, true, Rounds);
        _ when Rounds > 50 -> ok;
        Found ->
            Why = "the queues are being migrated",
            Close = fun(One) -> catch rabbit_connection_tracking:close_connections([One], Why, 0) end,
            Closers = [spawn_monitor(fun() -> Close(One) end) || One <- Found],
            Until = now_ms() + 30000,
            [receive {'DOWN', Ref, _, _, _} -> ok
             after max(0, Until - now_ms()) -> fail(["a connection to ", Vhost, " does not close"])
             end || {_, Ref} <- Closers],
            kick(Vhost, Found ++ Handled, IsLast, Rounds + 1)
    end.

%% Also keeps out all shovels, and users whom LDAP or OAuth authorises.
%% Fails if a connection of any protocol stays.
seal(Vhost) ->
    set_limits(Vhost, #{<<"max-connections">> => 0}),
    kick(Vhost, [], false, 0),
    try job:retry(20, fun() -> [] = connected(Vhost) end)
    catch error:{badmatch, Names} ->
        fail(["these connections to ", Vhost, " do not close: ", lists:join(", ", lists:sublist(Names, 5))])
    end.

connected(Vhost) ->
    [element(5, One) || One <- rabbit_connection_tracking:list(Vhost), Pid <- [element(6, One)],
                        rpc:call(node(Pid), erlang, is_process_alive, [Pid], 5000) =:= true].

unseal(Vhost) -> set_limits(Vhost, #{}).

%% Puts back only its permissions, so that clients can't use up the connections that shovels need.
admit(Vhost) ->
    Known = case record(Vhost) of
        #{<<"closed">> := true, <<"permissions">> := Saved} -> permit(Vhost, Saved), #{};
        #{<<"unlimited">> := true} -> #{};
        _ -> #{<<"limits">> => limits(Vhost)}
    end,
    remember(Vhost, Known#{<<"closed">> => false, <<"unlimited">> => true}),
    unseal(Vhost).

%% Puts back its limits and permissions.
open(Vhost) ->
    Opened = #{<<"closed">> => false, <<"unlimited">> => false},
    case record(Vhost) of
        #{<<"closed">> := true, <<"permissions">> := Saved, <<"limits">> := Own} ->
            set_limits(Vhost, Own), permit(Vhost, Saved), remember(Vhost, Opened);
        #{<<"unlimited">> := true, <<"limits">> := Own} -> set_limits(Vhost, Own), remember(Vhost, Opened);
        _ -> ok
    end.

permit(Vhost, Grants) ->
    [ok = rabbit_auth_backend_internal:set_permissions(User, Vhost, Configure, Write, Read, actor())
     || #{<<"user">> := User, <<"configure">> := Configure, <<"write">> := Write, <<"read">> := Read}
            <- Grants,
        element(1, rabbit_auth_backend_internal:lookup_user(User)) =:= ok].

limits(Vhost) ->
    case rabbit_runtime_parameters:value(Vhost, <<"vhost-limits">>, <<"limits">>) of
        not_found -> #{};
        Value -> to_map(Value)
    end.

set_limits(Vhost, Wanted) ->
    ok = case {limits(Vhost), maps:to_list(Wanted)} of
        {Wanted, _} -> ok;
        {_, []} -> rabbit_runtime_parameters:clear(Vhost, <<"vhost-limits">>, <<"limits">>, actor());
        {_, Pairs} -> rabbit_runtime_parameters:set(Vhost, <<"vhost-limits">>, <<"limits">>, Pairs, none)
    end.
