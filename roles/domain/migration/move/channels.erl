%% A job's own AMQP connections. Bases are the URIs of a cluster's nodes, without a virtual host.
-module(channels).
-export([local/0, uris/2, connect/2, channel/2, call/3, disconnect/0]).
-import(job, [fail/1]).

local() -> [<<"amqp://">>].

uris(Bases, Vhost) ->
    Path = [io_lib:format("%~2.16.0B", [Byte]) || <<Byte>> <= Vhost],
    [iolist_to_binary([Base, "/", Path]) || Base <- Bases].

connect([Uri | Others], Vhost) ->
    {ok, Params} = amqp_uri:parse(binary_to_list(Uri)),
    case catch amqp_connection:start(Params, prelude:actor()) of
        {ok, Connection} ->
            link(Connection),
            {ok, Channel} = amqp_connection:open_channel(Connection),
            {Connection, Channel};
        _ when Others =/= [] -> connect(Others, Vhost);
        Failure ->
            % A crash would show the password.
            Why = case Failure of {error, Reason} -> Reason; _ -> failed end,
            fail(["can't connect to the virtual host ", Vhost, " at ",
                  amqp_uri:remove_credentials(binary_to_list(Uri)), ": ", job:brief(Why)])
    end.

%% It stays open until disconnect/0.
channel(Bases, Vhost) ->
    Key = {destination, {Bases, Vhost}},
    get(Key) =:= undefined andalso put(Key, connect(uris(Bases, Vhost), Vhost)),
    element(2, get(Key)).

call(Bases, Vhost, Method) ->
    try amqp_channel:call(channel(Bases, Vhost), Method)
    catch exit:{{shutdown, {server_initiated_close, _, Text}}, _} -> fail(["the destination answers: ", Text])
    end.

disconnect() ->
    [begin erase(Key), unlink(Connection), catch amqp_connection:close(Connection, 5000) end
     || {{destination, _} = Key, {Connection, _}} <- get()].
