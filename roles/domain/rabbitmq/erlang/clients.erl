%% How a broker admits clients.
-module(clients).
-export([close/0, sockets/0, kill/2, untrack/2, listeners/0, plugin_listeners/0, count_by_user/1]).

%% Closes the broker's messaging ports, which fails the checks of the proxies, and ends their connections without the
%% handshake, which would wait for each client. A connection that is blocked or hangs does not notice, and is killed.
%% Returns the listeners that were open. The next start of the application opens them again.
close() ->
    Open = [Ref || Ref <- messaging(), (catch ranch:get_status(Ref)) =:= running],
    [catch ranch:suspend_listener(Ref) || Ref <- Open],
    [gen_tcp:shutdown(Socket, read_write) || {Socket, _} <- sockets()],
    Lists = [catch rabbit_networking:local_connections(), try rabbit_networking:local_non_amqp_connections() catch _:_ -> [] end],
    spawn(fun() ->
        timer:sleep(500),
        catch kill(node(), [Pid || Pids <- Lists, is_list(Pids), Pid <- Pids, node(Pid) =:= node(), is_process_alive(Pid)])
    end),
    Open.

%% All listeners except the management UI and the metrics. A broker that is stopping may have lost either table.
messaging() ->
    Web = [Port || [_ | _] = All <- [catch rabbit_networking:node_listeners(node())], {listener, _, Protocol, _, _, Port, _} <- All,
                   lists:member(Protocol, [http, https, 'http/prometheus', 'https/prometheus'])],
    [Ref || [_ | _] = All <- [catch ranch_server:get_listener_sups()], {{acceptor, _, Port} = Ref, _} <- All, not lists:member(Port, Web)].

%% The sockets of the messaging clients, each with its peer's address.
sockets() ->
    Ports = [Port || {_, _, Port} <- messaging()],
    [{Socket, Address} || Socket <- erlang:ports(), erlang:port_info(Socket, name) =:= {name, "tcp_inet"},
                          {ok, {_, Port}} <- [inet:sockname(Socket)], lists:member(Port, Ports),
                          {ok, {Address, _}} <- [inet:peername(Socket)]].

kill(Node, Pids) ->
    [exit(Pid, kill) || Pid <- Pids] =/= [] andalso untrack(Node, fun(Pid) -> lists:member(Pid, Pids) end).

%% A killed connection cannot announce its end, and would count against the limits until its broker restarts.
untrack(Node, IsKilled) ->
    [{rpc:cast(Node, rabbit_core_metrics, connection_closed, [Pid]),
      rpc:cast(Node, rabbit_event, notify, [connection_closed, [{name, element(5, Each)}, {pid, Pid}, {node, Node}]])}
     || Each <- rabbit_connection_tracking:list_on_node(Node), Pid <- [element(6, Each)], IsKilled(Pid)].

%% `Listeners` of rolling/listeners.ts.
listeners() ->
    Tls = application:get_env(rabbit, ssl_listeners, []),
    All = application:get_env(rabbit, tcp_listeners, []) ++ Tls,
    #{proxyProtocol => application:get_env(rabbit, proxy_protocol, false) =:= true,
      ports => ports(All), tlsPorts => ports(Tls), hasAddress => ports(All) =/= All}.

ports(All) -> [if is_tuple(Listener) -> element(2, Listener); true -> Listener end || Listener <- All].

%% The ports that the broker's plugins listen on. The management plugin's protocol is `http`.
plugin_listeners() ->
    true = rabbit:is_running(),
    [#{protocol => Protocol, port => Port, proxyProtocol => has_proxy_protocol(Protocol)}
     || {listener, _, Protocol, _, _, Port, _} <- rabbit_networking:node_listeners(node())].

has_proxy_protocol(mqtt) -> application:get_env(rabbitmq_mqtt, proxy_protocol, false);
has_proxy_protocol(stomp) -> application:get_env(rabbitmq_stomp, proxy_protocol, false);
has_proxy_protocol(_) -> false.

%% The number of each user's connections, on all nodes.
count_by_user(Users) -> [length(rabbit_connection_tracking:list_of_user(User)) || User <- Users].
