%% A broker as the client of the proxies and of itself: `Visits` of visits.ts.
-module(visits).
-export([all/1, tls_fault/0]).

all(Tour) -> case rabbit:is_running() of true -> tour(Tour); false -> null end.

%% Why a handshake at one of the broker's own ports fails, or `ok`.
tls_fault() ->
    Tour = #{<<"fronts">> => [], <<"withOwn">> => true, <<"certificates">> => []},
    hd([Why || #{visits := Visits} <- [all(Tour)], #{failure := #{stage := tls, why := Why}} <- Visits] ++ [ok]).

tour(#{<<"fronts">> := Fronts, <<"withOwn">> := WithOwn, <<"certificates">> := Certificates} = Given) ->
    Obstacle = obstacle(Given),
    Login = case Obstacle of null -> login(Given); _ -> none end,
    BrokerTls = #{accepted => Certificates,
                  mayRefuse => requires_certificate(application:get_env(rabbit, ssl_options, []))},
    Registered = [Listener || WithOwn, Listener <- rabbit_networking:node_listeners(node())],
    Numbers = [element(6, Listener) || Listener <- Registered],
    %% RabbitMQ 3.10 runs without a TLS listener whose port belongs to another program.
    Unopened = [Port || WithOwn, Port <- maps:get(ports, clients:listeners()), not lists:member(Port, Numbers)],
    Own = [Port || Listener <- Registered, Port <- own_port(Listener, BrokerTls)]
        ++ [#{address => <<"127.0.0.1">>, port => Port, protocol => amqp, isOwn => true, isOpen => false}
            || Port <- Unopened],
    Ports = [front(Front, BrokerTls) || Front <- Fronts] ++ Own,
    Started = [{Port, spawn_monitor(fun() -> exit({done, visit(Port, Login)}) end)} || Port <- Ports],
    Until = erlang:monotonic_time(millisecond) + 25000,
    #{obstacle => Obstacle, registered => Numbers ++ Unopened, needsCertificate => maps:get(mayRefuse, BrokerTls),
      visits => [maps:merge(maps:with([address, port, protocol, isOwn], Port), result(Process, Until))
                 || {Port, Process} <- Started]}.

result({Pid, Monitor}, Until) ->
    receive {'DOWN', Monitor, _, _, {done, Result}} -> Result
    after max(0, Until - erlang:monotonic_time(millisecond)) ->
        exit(Pid, kill),
        #{failure => failure(answer, "no end within 25 s"), isLoggedIn => false, chain => []}
    end.

requires_certificate(Options) ->
    proplists:get_value(verify, Options) =:= verify_peer
        andalso proplists:get_value(fail_if_no_peer_cert, Options, false).

%% Why the broker's settings keep out the administrator. Nobody has asked for that login, so it is not tried.
obstacle(#{<<"isAdministrator">> := true, <<"user">> := User}) ->
    Backends = application:get_env(rabbit, auth_backends, []),
    IsLocal = lists:member(User, application:get_env(rabbit, loopback_users, [])),
    case lists:member(rabbit_auth_backend_internal, Backends) of
        false -> backends;
        true when IsLocal -> loopback;
        true -> null
    end;
obstacle(_) -> null.

%% A virtual host with a limit is left to the real clients.
login(#{<<"user">> := User, <<"password">> := Password}) ->
    Permitted = prelude:attempt(fun() -> rabbit_auth_backend_internal:list_user_permissions(User) end, []),
    Vhosts = lists:sort([Vhost || Each <- Permitted, {vhost, Vhost} <- Each,
                                  rabbit_vhost_limit:connection_limit(Vhost) =:= undefined]),
    Tags = case rabbit_auth_backend_internal:lookup_user(User) of
        {ok, Found} -> internal_user:get_tags(Found);
        _ -> []
    end,
    HasColon = binary:match(User, <<":">>) =/= nomatch,
    #{user => User, password => Password, vhost => hd(Vhosts ++ [none]),
      mayUseMqtt => not HasColon andalso lists:member(application:get_env(rabbitmq_mqtt, vhost, none), Vhosts),
      mayManage => not HasColon andalso Tags -- [administrator, monitoring, policymaker, management] =/= Tags
          andalso application:get_env(rabbitmq_management, disable_basic_auth, false) =/= true};
login(_) -> none.

front(#{<<"address">> := Address, <<"port">> := Port, <<"protocol">> := Protocol} = Front, BrokerTls) ->
    Common = #{address => Address, port => Port, protocol => binary_to_atom(Protocol, utf8), isOwn => false},
    case Front of
        #{<<"tls">> := #{<<"certificates">> := Accepted, <<"mayRefuse">> := MayRefuse}} ->
            Common#{tls => #{accepted => Accepted, mayRefuse => MayRefuse}};
        _ ->
            PassedOn = case Front of
                #{<<"needsCertificate">> := true} -> BrokerTls#{mayRefuse => true};
                _ -> BrokerTls
            end,
            Common#{passedOn => PassedOn, loginNeedsTls => maps:get(<<"loginNeedsTls">>, Front, false)}
    end.

%% The management plugin has TLS options of its own.
own_port({listener, _, https, _, _, _, Options} = Listener, #{accepted := Accepted}) ->
    Own = proplists:get_value(ssl_opts, Options, []),
    Shared = application:get_env(rabbit, ssl_options, []),
    IsShared = proplists:get_value(certfile, Own) =:= proplists:get_value(certfile, Shared),
    Tls = #{accepted => [Each || IsShared, Each <- Accepted], mayRefuse => requires_certificate(Own)},
    [Port#{tls => Tls} || Port <- own_port(setelement(3, Listener, http), none)];
own_port(Listener, BrokerTls) ->
    [Name | Layer] = string:split(atom_to_list(element(3, Listener)), "/"),
    Known = #{"amqp" => {amqp, rabbit}, "mqtt" => {mqtt, rabbitmq_mqtt}, "stomp" => {stomp, rabbitmq_stomp},
              "stream" => {stream, rabbitmq_stream}, "http" => {management, rabbitmq_management}},
    [maps:merge(maps:from_list([{tls, BrokerTls} || Layer =:= ["ssl"]]),
                #{address => local(bound_address(Listener)), port => element(6, Listener), protocol => Protocol,
                  isOwn => true, hasHeader => application:get_env(Application, proxy_protocol, false)})
     || Layer =:= [] orelse Layer =:= ["ssl"], {ok, {Protocol, Application}} <- [maps:find(Name, Known)]].

%% RabbitMQ 3.10 registers an HTTP listener for all addresses even if `management.tcp.ip` binds it to one.
%% An HTTPS listener has its address among its TLS options.
bound_address({listener, _, http, _, Registered, _, Options}) when is_list(Options) ->
    Configured = proplists:get_value(ip, Options ++ proplists:get_value(ssl_opts, Options, []), Registered),
    case is_list(Configured) andalso inet:parse_address(Configured) of
        {ok, Parsed} -> Parsed;
        _ when is_tuple(Configured) -> Configured;
        _ -> Registered
    end;
bound_address(Listener) -> element(5, Listener).

%% A port for all addresses of IPv6 has those of IPv4 too.
local(Any) when Any =:= {0, 0, 0, 0}; Any =:= {0, 0, 0, 0, 0, 0, 0, 0} -> <<"127.0.0.1">>;
local(Address) -> list_to_binary(inet:ntoa(Address)).

%% No error gets out: its report could quote the password.
visit(Port, Login) ->
    Outcome = try #{failure => null, isLoggedIn => converse(Port, Login)}
    catch
        throw:expects_tls when is_map_key(passedOn, Port) -> passed_on;
        throw:expects_tls -> failure(answer, "the broker expects TLS");
        %% The only mechanism may be the one for the certificates of clients.
        throw:no_mechanism when map_get(isOwn, Port); is_map_key(isPassedOn, Port) ->
            #{failure => null, isLoggedIn => false};
        throw:no_mechanism -> failure(answer, "the broker offers no mechanism to log in");
        throw:{Stage, Why} -> failure(Stage, Why);
        _:_ -> failure(answer, "the answer is not of this protocol")
    end,
    case Outcome of
        passed_on ->
            visit(maps:remove(passedOn, Port#{tls => maps:get(passedOn, Port), isPassedOn => true}), Login);
        #{stage := _} -> #{failure => Outcome, isLoggedIn => false, chain => served()};
        _ -> Outcome#{chain => served()}
    end.

failure(Stage, Why) -> #{stage => Stage, why => << <<C>> || <<C>> <= iolist_to_binary(Why), C > 31, C < 127 >>}.

converse(#{isOpen := false}, _) -> throw({listener, "the broker could not open the port"});
converse(#{protocol := Protocol} = Port, Login) ->
    Socket = connect(Port),
    maps:get(hasHeader, Port, false) =:= true
        andalso gen_tcp:send(Socket, "PROXY TCP4 127.0.0.1 127.0.0.1 9 9\r\n"),
    case Port of
        #{tls := Tls} ->
            case handshake(Socket, Tls) of
                refused -> false;
                Secured -> logins:log_in(Protocol, {ssl, Secured}, Login)
            end;
        #{loginNeedsTls := true} -> logins:log_in(Protocol, {gen_tcp, Socket}, none);
        _ -> logins:log_in(Protocol, {gen_tcp, Socket}, Login)
    end.

connect(#{address := Address, port := Port}) ->
    Name = binary_to_list(Address),
    Host = case inet:parse_address(Name) of {ok, Parsed} -> Parsed; _ -> Name end,
    case gen_tcp:connect(Host, Port, [binary, {active, false}], 4000) of
        {ok, Socket} -> Socket;
        {error, timeout} -> throw({route, "no answer within 4 s"});
        {error, econnrefused} -> throw({port, "connection refused"});
        %% The server has accepted the connection, and reset it before connect returned.
        {error, Why} when Why =:= econnreset; Why =:= epipe -> throw({answer, "the connection was closed"});
        {error, Why} -> throw({route, inet:format_error(Why)})
    end.

%% The handshake proves that the server has the key of its certificate. That must be one of the inventory, whose
%% chain and names the controller has checked. `refused`: the server may want a certificate from the client.
handshake(Socket, #{accepted := Accepted, mayRefuse := MayRefuse}) ->
    Self = self(),
    Note = fun(Certificate, _, State) -> Self ! {served, Certificate}, {valid, State} end,
    Result = ssl:connect(Socket, [{verify, verify_none}, {verify_fun, {Note, none}}, {reuse_sessions, false},
                                  {server_name_indication, disable}, {log_level, none}], 8000),
    put(chain, noted([])),
    IsRefused = MayRefuse andalso get(chain) =/= [] andalso is_by_peer(Result),
    case Result of
        {error, {tls_alert, {Alert, _}}} when not IsRefused -> throw({tls, atom_to_list(Alert)});
        {error, timeout} -> throw({tls, "no answer within 8 s"});
        {error, _} when not IsRefused -> throw({tls, "the connection was closed"});
        _ -> ok
    end,
    Decoded = [public_key:pkix_decode_cert(base64:decode(Each), otp) || Each <- Accepted],
    Accepted =:= [] orelse lists:member(hd(get(chain)), Decoded) orelse throw({certificate, ""}),
    case Result of {ok, Secured} when not MayRefuse -> Secured; _ -> refused end.

is_by_peer({error, {tls_alert, {_, Text}}}) -> string:find(Text, "received") =/= nomatch;
is_by_peer(_) -> true.

%% Certificates are verified from the root down, each one several times.
noted(Chain) ->
    receive {served, Certificate} -> noted([Certificate | Chain -- [Certificate]])
    after 0 -> Chain
    end.

served() ->
    prelude:attempt(fun() ->
        [base64:encode(public_key:pkix_encode('OTPCertificate', Each, otp)) || Each <- get(chain)]
    end, []).
