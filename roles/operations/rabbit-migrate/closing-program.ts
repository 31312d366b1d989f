import { CLOSED_PREFIX } from '../../domain/migration/move/names.ts';

/** The version of the global parameter of a closed virtual host. */
const CLOSED_FORMAT = 1;

/**
 * Erlang for a job, from RabbitMQ 3.10 on. It binds these functions of a virtual host:
 * - `Close`: removes its permissions and closes its connections. The broker's own shovels need no permissions.
 * - `Seal`, `Unseal`: a closed one also gets `max-connections: 0`. That keeps out all shovels too, and users whom LDAP or OAuth
 *   authorises. `Seal` fails if a connection of any protocol stays.
 * - `Open`: puts back its limits and permissions.
 * - `Admit`: puts back only its permissions, so that clients can't use up the connections that shovels need. `Open` follows.
 * - `Record`, `Remember`, `Forget`: the global parameter with what it had before. It is written before each change, and is on all nodes.
 */
export const CLOSING_PROGRAM = `
RecordName = fun(V) -> binary_to_atom(<<"${CLOSED_PREFIX}", (Hex(V))/binary>>, utf8) end,
Record = fun(V) -> case rabbit_runtime_parameters:value_global(RecordName(V)) of
  not_found -> none;
  Value -> case rabbit_data_coercion:to_map(Value) of
    #{<<"format">> := ${CLOSED_FORMAT}} = Known -> Known;
    _ -> Fail(["a newer ts-play has closed the virtual host ", V])
  end
end end,
Remember = fun(V, More) ->
  Known = case Record(V) of none -> #{<<"format">> => ${CLOSED_FORMAT}, <<"vhost">> => V, <<"closed">> => false}; Found -> Found end,
  ok = rabbit_runtime_parameters:set_global(RecordName(V), maps:merge(Known, More), Me)
end,
Forget = fun(V) -> Record(V) =:= none orelse rabbit_runtime_parameters:clear_global(RecordName(V), Me) end,
Limits = fun(V) -> case rabbit_runtime_parameters:value(V, <<"vhost-limits">>, <<"limits">>) of not_found -> #{}; Value -> rabbit_data_coercion:to_map(Value) end end,
SetLimits = fun(V, Wanted) -> case Limits(V) of
  Wanted -> ok;
  _ when Wanted =:= #{} -> ok = rabbit_runtime_parameters:clear(V, <<"vhost-limits">>, <<"limits">>, Me);
  _ -> ok = rabbit_runtime_parameters:set(V, <<"vhost-limits">>, <<"limits">>, maps:to_list(Wanted), none)
end end,
% A connection is listed a moment after it has opened. When the broker has closed one, its channels have ended.
Kick = fun(V) ->
  Sweep = fun Again(Handled, IsLast, Rounds) ->
    case rabbit_connection_tracking:list(V) -- Handled of
      [] when IsLast -> ok;
      [] -> timer:sleep(100), Again(Handled, true, Rounds);
      _ when Rounds > 50 -> ok;
      Found ->
        Closers = [spawn_monitor(fun() -> catch rabbit_connection_tracking:close_connections([One], "the queues are being migrated", 0) end) || One <- Found],
        Until = Now() + 30000,
        [receive {'DOWN', Ref, _, _, _} -> ok after max(0, Until - Now()) -> Fail(["a connection to ", V, " does not close"]) end || {_, Ref} <- Closers],
        Again(Found ++ Handled, IsLast, Rounds + 1)
    end
  end,
  Sweep([], false, 0)
end,
Close = fun(V) ->
  Present = [maps:from_list([{atom_to_binary(Key, utf8), Value} || {Key, Value} <- One]) || One <- rabbit_auth_backend_internal:list_vhost_permissions(V)],
  Users = [maps:get(<<"user">>, One) || One <- Present],
  {Saved, Own} = case Record(V) of
    #{<<"closed">> := true, <<"permissions">> := Before, <<"limits">> := Set} -> {Before, Set};
    #{<<"unlimited">> := true, <<"limits">> := Set} -> {[], Set};
    _ -> {[], Limits(V)}
  end,
  Remember(V, #{<<"closed">> => true, <<"limits">> => Own, <<"permissions">> => Present ++ [One || One <- Saved, not lists:member(maps:get(<<"user">>, One), Users)]}),
  [rabbit_auth_backend_internal:clear_permissions(User, V, Me) || User <- Users],
  Kick(V)
end,
Connected = fun(V) ->
  [element(5, One) || One <- rabbit_connection_tracking:list(V), Pid <- [element(6, One)],
    rpc:call(node(Pid), erlang, is_process_alive, [Pid], 5000) =:= true]
end,
Seal = fun(V) ->
  SetLimits(V, #{<<"max-connections">> => 0}),
  Kick(V),
  try Retry(20, fun() -> [] = Connected(V) end) catch error:{badmatch, Names} ->
    Fail(["these connections to ", V, " do not close: ", lists:join(", ", lists:sublist(Names, 5))])
  end
end,
Unseal = fun(V) -> SetLimits(V, #{}) end,
Permit = fun(V, Saved) ->
  [ok = rabbit_auth_backend_internal:set_permissions(User, V, Configure, Write, Read, Me) ||
    #{<<"user">> := User, <<"configure">> := Configure, <<"write">> := Write, <<"read">> := Read} <- Saved,
    element(1, rabbit_auth_backend_internal:lookup_user(User)) =:= ok]
end,
Admit = fun(V) ->
  Known = case Record(V) of
    #{<<"closed">> := true, <<"permissions">> := Saved} -> Permit(V, Saved), #{};
    #{<<"unlimited">> := true} -> #{};
    _ -> #{<<"limits">> => Limits(V)}
  end,
  Remember(V, Known#{<<"closed">> => false, <<"unlimited">> => true}),
  Unseal(V)
end,
Open = fun(V) ->
  Opened = #{<<"closed">> => false, <<"unlimited">> => false},
  case Record(V) of
    #{<<"closed">> := true, <<"permissions">> := Saved, <<"limits">> := Own} ->
      SetLimits(V, Own), Permit(V, Saved), Remember(V, Opened);
    #{<<"unlimited">> := true, <<"limits">> := Own} -> SetLimits(V, Own), Remember(V, Opened);
    _ -> ok
  end
end`;
