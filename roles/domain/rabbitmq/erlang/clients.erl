%% How a broker admits clients.
-module(clients).
-export([close/0, listeners/0, plugin_listeners/0, count_by_user/1]).

%% Closes the broker's ports, which fails the checks of the proxies, and ends its connections. They are
%% killed, because an orderly close waits for each one, also for one that hangs. The next start of the
%% application opens the ports again.
close() ->
    catch rabbit_maintenance:suspend_all_client_listeners(),
    catch [exit(Client, kill) || Client <- rabbit_networking:local_connections()].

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
