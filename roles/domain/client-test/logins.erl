%% The first words of each protocol that a broker has for clients. A connection is {Module, Socket}.
%% `Login` is none, or a map with the user, its password and what it may do.
%% Each function returns whether it has logged in, or throws {answer, Why}.
-module(logins).
-export([log_in/3]).

log_in(amqp, Connection, Login) -> amqp(Connection, Login);
log_in(mqtt, Connection, Login) -> mqtt(Connection, Login);
log_in(stomp, Connection, Login) -> stomp(Connection, Login);
log_in(stream, Connection, Login) -> stream(Connection, Login);
log_in(management, Connection, Login) -> management(Connection, Login).

amqp(Connection, Login) ->
    send(Connection, <<"AMQP", 0, 0, 9, 1>>),
    <<_:16, Skip:32, _:Skip/binary, Size:32, Mechanisms:Size/binary, _/binary>> = method(Connection, 10),
    Mechanisms =:= <<>> andalso throw(no_mechanism),
    Login =/= none andalso lists:member(<<"PLAIN">>, binary:split(Mechanisms, <<" ">>, [global]))
        andalso amqp_open(Connection, Login).

%% Without the capability, a broker refuses a login by closing the connection some seconds later.
amqp_open(Connection, #{vhost := Vhost} = Login) ->
    Capabilities = [sized(8, <<"authentication_failure_close">>), $t, 1],
    Properties = [sized(8, <<"product">>), $S, sized(32, <<"ts-play">>),
                  sized(8, <<"capabilities">>), $F, sized(32, Capabilities)],
    send_method(Connection, 11, [sized(32, Properties), sized(8, <<"PLAIN">>), sized(32, plain(Login)),
                                 sized(8, <<"en_US">>)]),
    send_method(Connection, 31, method(Connection, 30)),
    Vhost =:= none orelse begin
        send_method(Connection, 40, [sized(8, Vhost), 0, 0]),
        method(Connection, 41),
        send_method(Connection, 50, <<200:16, 0, 0:32>>),
        catch method(Connection, 51),
        true
    end.

send_method(Connection, Id, Arguments) ->
    send(Connection, [<<1, 0:16>>, sized(32, [<<10:16, Id:16>>, Arguments]), 206]).

%% The arguments of the next method of the class `connection`.
method(Connection, Id) ->
    <<1, 0:16, Size:32>> = receive_bytes(Connection, 7),
    case receive_bytes(Connection, Size + 1) of
        <<10:16, Id:16, Arguments/binary>> -> binary:part(Arguments, 0, Size - 4);
        <<10:16, 50:16, _:16, Length, Why:Length/binary, _/binary>> -> throw({answer, Why})
    end.

mqtt(Connection, #{user := User, password := Password, mayUseMqtt := true}) ->
    Id = ["ts-play-", integer_to_list(rand:uniform(1 bsl 60), 36)],
    Body = [sized(16, <<"MQTT">>), <<4, 16#C2, 60:16>>, sized(16, Id), sized(16, User), sized(16, Password)],
    send(Connection, [16#10, mqtt_length(iolist_size(Body)), Body]),
    <<16#20, 2, _, Code>> = receive_bytes(Connection, 4),
    Code =:= 0 orelse throw({answer, ["the login was refused with return code ", integer_to_list(Code)]}),
    send(Connection, <<16#E0, 0>>),
    true;
mqtt(_, _) -> false.

mqtt_length(Size) when Size < 128 -> [Size];
mqtt_length(Size) -> [128 + Size rem 128 | mqtt_length(Size div 128)].

stomp(Connection, #{user := User, password := Password, vhost := Vhost}) when Vhost =/= none ->
    send(Connection, ["CONNECT\naccept-version:1.2\nhost:", escaped(Vhost), "\nlogin:", escaped(User),
                      "\npasscode:", escaped(Password), "\n\n", 0]),
    case receive_bytes(Connection, 5) of
        <<"CONNE">> -> send(Connection, ["DISCONNECT\n\n", 0]), true;
        <<"ERROR">> -> throw({answer, "the login was refused"})
    end;
stomp(_, _) -> false.

escaped(Text) -> [maps:get(C, #{$\\ => "\\\\", $\n => "\\n", $\r => "\\r", $: => "\\c"}, C) || <<C>> <= Text].

%% Peer properties, SASL handshake, SASL authenticate.
stream(Connection, Login) ->
    request(Connection, 17, <<0:32>>),
    Mechanisms = request(Connection, 18, <<>>),
    Login =/= none andalso binary:match(Mechanisms, <<5:16, "PLAIN">>) =/= nomatch
        andalso is_binary(request(Connection, 19, [sized(16, <<"PLAIN">>), sized(32, plain(Login))])).

request(Connection, Key, Content) ->
    send(Connection, sized(32, [<<Key:16, 1:16, Key:32>>, Content])),
    <<0:16, Size:16>> = receive_bytes(Connection, 4),
    <<1:1, Key:15, _:48, Code:16, Rest/binary>> = receive_bytes(Connection, Size),
    Code =:= 1 orelse throw({answer, ["the login was refused with code ", integer_to_list(Code)]}),
    Rest.

management(Connection, Login) ->
    Header = [["Authorization: Basic ", base64:encode(<<User/binary, ":", Password/binary>>), "\r\n"]
              || #{user := User, password := Password, mayManage := true} <- [Login]],
    Prefix = string:trim(application:get_env(rabbitmq_management, path_prefix, ""), both, "/"),
    Path = [[[$/, Prefix] || not string:is_empty(Prefix)], "/api/whoami"],
    send(Connection, ["GET ", Path, " HTTP/1.0\r\nHost: localhost\r\n", Header, "\r\n"]),
    <<"HTTP/1.", _, " ", Status/binary>> = receive_bytes(Connection, 12),
    IsRight = case Header of [] -> Status < <<"500">>; _ -> Status =:= <<"200">> end,
    IsRight orelse throw({answer, ["HTTP status ", Status]}),
    Header =/= [].

plain(#{user := User, password := Password}) -> [0, User, 0, Password].

sized(Bits, Content) -> [<<(iolist_size(Content)):Bits>>, Content].

%% A failure shows when the answer is read.
send({Module, Socket}, Data) -> Module:send(Socket, Data).

receive_bytes({Module, Socket}, Size) ->
    case Module:recv(Socket, Size, 8000) of
        {ok, <<21, 3, _/binary>>} -> throw(expects_tls);
        {ok, Bytes} -> Bytes;
        {error, timeout} -> throw({answer, "no answer within 8 s"});
        {error, {tls_alert, {Alert, _}}} -> throw({tls, atom_to_list(Alert)});
        {error, _} -> throw({answer, "the connection was closed"})
    end.
