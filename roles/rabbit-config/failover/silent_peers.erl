%% Ends the client connections of a dead host, such as a proxy, so that their unacknowledged messages are delivered again.
%% A short heartbeat or TCP_USER_TIMEOUT would also drop busy consumers, and the kernel's settings would affect SSH.
-module(silent_peers).
-export([watch/0, sweep/1, is_silent/1]).

%% With very many connections, the pause grows to limit the CPU time of this loop.
watch() ->
    {Microseconds, _} = timer:tc(fun() ->
        catch sweep([Port || {{acceptor, _, Port}, _} <- ranch_server:get_listener_sups()])
    end),
    timer:sleep(max(1000, min(Microseconds div 50, length(erlang:ports())))),
    watch().

%% The raw options are Linux's TCP_KEEPIDLE (4), TCP_KEEPINTVL (5) and TCP_INFO (11).
sweep(ClientPorts) ->
    [case inet:getopts(Socket, [{raw, 6, 4, 4}, {raw, 6, 11, 60}]) of
         {ok, [{raw, _, _, <<5:32/native>>}, {raw, _, _, Info}]} -> is_silent(Info) andalso gen_tcp:shutdown(Socket, read);
         _ -> inet:setopts(Socket, [{keepalive, true}, {raw, 6, 4, <<5:32/native>>}, {raw, 6, 5, <<1:32/native>>}])
     end
     || Socket <- erlang:ports(), erlang:port_info(Socket, name) =:= {name, "tcp_inet"},
        {ok, {_, Port}} <- [inet:sockname(Socket)], lists:member(Port, ClientPorts), {ok, _} <- [inet:peername(Socket)]].

%% Whether the peer's kernel has acknowledged nothing for ten seconds, despite several attempts.
is_silent(<<_:16, Retransmits, Probes, _:52/binary, SinceAck:32/native>>) ->
    Retransmits + Probes >= 3 andalso SinceAck >= 10000.
