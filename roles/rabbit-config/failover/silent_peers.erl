%% Ends the client connections of a dead host, such as a proxy, so that their unacknowledged messages are delivered again.
%% A short heartbeat or TCP_USER_TIMEOUT would also drop busy consumers, and the kernel's settings would affect SSH.
-module(silent_peers).
-export([step/3, is_silent/2, restore/0]).

%% Peers are names or addresses. With very many connections, the pause grows to limit the CPU time.
step(Peers, Seconds, Round) ->
    [put(Peer, Found) || Round rem 60 =:= 0, Peer <- Peers, [_ | _] = Found <- [resolve(binary_to_list(Peer))]],
    Addresses = lists:flatten([get(Peer) || Peer <- Peers]),
    {Microseconds, Closed} = timer:tc(fun() -> sweep(clients:sockets(), Addresses, Seconds) end),
    [watchdog_log:add("closing connections from ~s, which has not answered for ~b s", [inet:ntoa(Each), Seconds]) || Each <- lists:usort(Closed)],
    timer:sleep(max(0, min(Microseconds div 50, length(erlang:ports())) - 1000)),
    [error({cannot_resolve_proxy, Peer}) || Peer <- Peers, get(Peer) =:= undefined],
    Round + 1.

resolve(Name) ->
    Found = case inet:parse_address(Name) of
        {ok, Given} -> [Given];
        _ -> [Address || Family <- [inet, inet6], {ok, All} <- [inet:getaddrs(Name, Family, 1000)], Address <- All]
    end,
    Found ++ [inet:ipv4_mapped_ipv6_address(Each) || {_, _, _, _} = Each <- Found].

%% The raw options are Linux's TCP_KEEPIDLE (4), TCP_KEEPINTVL (5) and TCP_INFO (11).
sweep(Sockets, Addresses, Seconds) ->
    [Address || {Socket, Address} <- Sockets, lists:member(Address, Addresses),
     case inet:getopts(Socket, [{raw, 6, 4, 4}, {raw, 6, 11, 60}]) of
         {ok, [{raw, _, _, <<5:32/native>>}, {raw, _, _, Info}]} -> is_silent(Info, Seconds) andalso gen_tcp:shutdown(Socket, read) =:= ok;
         _ -> probe(Socket, 5, 1), false
     end].

probe(Socket, Idle, Interval) ->
    inet:setopts(Socket, [{keepalive, true}, {raw, 6, 4, <<Idle:32/native>>}, {raw, 6, 5, <<Interval:32/native>>}]).

%% Returns to Linux's default times, or the kernel would keep dropping silent peers.
restore() ->
    [probe(Socket, 7200, 75) || {Socket, _} <- clients:sockets(), {ok, [{_, _, _, <<5:32/native>>}]} <- [inet:getopts(Socket, [{raw, 6, 4, 4}])]].

%% Whether the peer's kernel has acknowledged nothing for these seconds, despite several attempts.
is_silent(<<_:16, Retransmits, Probes, _:52/binary, SinceAck:32/native>>, Seconds) ->
    Retransmits + Probes >= 3 andalso SinceAck >= Seconds * 1000.
