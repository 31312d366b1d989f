%% The certificates with which clients are connected, for all protocols.
-module(client_certificates).
-export([connected/0]).

%% Each certificate once, as DER in base64. A TLS connection's process owns its socket.
connected() ->
    Ports = [Port || rabbit:is_running(), {listener, _, Protocol, _, _, Port, _} <- rabbit_networking:node_listeners(node()),
                     Protocol =/= clustering],
    lists:usort([base64:encode(Certificate)
                 || Socket <- erlang:ports(), erlang:port_info(Socket, name) =:= {name, "tcp_inet"},
                    {ok, {_, Port}} <- [inet:sockname(Socket)], lists:member(Port, Ports),
                    {connected, Owner} <- [erlang:port_info(Socket, connected)],
                    {Module, init, 1} <- [proc_lib:translate_initial_call(Owner)],
                    lists:member(Module, [ssl_gen_statem, tls_connection]),
                    {ok, Certificate} <- [catch gen_statem:call(Owner, peer_certificate, 5000)], is_binary(Certificate)]).
