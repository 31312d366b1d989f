%% With Khepri, a broker that has lost links to other brokers keeps its ports open, and its clients hang. No health check of
%% RabbitMQ tells whether another broker would serve them better. This job closes the ports only while one does.
-module(isolation).
-export([step/1, reopen/0, candidates/3, patience/1, accepts/2, end_elections/1]).

%% Rounds counts the consecutive rounds in which another broker could take the clients.
step(Rounds) ->
    Rounds =:= 0 andalso reopen(),
    case substitutes() of
        [] -> reopen(), 0;
        Substitutes -> Rounds + 1 >= patience(Substitutes) andalso close(Substitutes), Rounds + 1
    end.

%% If all brokers lose each other, the one with the first name waits until the others have closed, and then stays open.
patience(Substitutes) ->
    case node() < lists:min(Substitutes) of true -> 9; false -> 4 end.

substitutes() ->
    Members = rabbit_khepri:locally_known_nodes(),
    Reached = [Node || Node <- Members, lists:member(Node, [node() | nodes()])],
    Views = [{Peer, running_for(Peer, Members)} || Reached =/= Members, Peer <- Reached -- [node()]],
    #{ports := Ports, hasAddress := HasAddress} = clients:listeners(),
    %% A lost broker cannot be asked for the addresses to which its listeners are bound.
    [put({Peer, Key}, Bound) || HasAddress, Peer <- Reached, Key <- [tcp_listeners, ssl_listeners],
                                {ok, Bound} <- [rpc:call(Peer, application, get_env, [rabbit, Key], 200)]],
    [Node || Node <- candidates(Members, Reached, Views), [_, Name] <- [string:split(atom_to_list(Node), "@")],
             lists:any(fun({Host, Port}) -> accepts(Host, Port) end, [{Name, Port} || Port <- Ports] ++ bound(Node))].

%% An address that this broker also has is a loopback or wildcard address.
bound(Node) ->
    [Each || {{Of, Key}, Bound} <- get(), Of =:= Node, {_, _} = Each <- Bound -- application:get_env(rabbit, Key, [])].

%% How many running brokers answer a peer. Its list of connections could still include a dead one.
running_for(Peer, Members) ->
    case rpc:call(Peer, rpc, multicall, [Members, rabbit, is_running, [], 1000], 2000) of
        {Answers, _} when is_list(Answers) -> length([Answer || Answer <- Answers, Answer =:= true]);
        _ -> 0
    end.

%% Peers that reach more brokers than this one, and for a minority also the brokers on the other side. Both ends of a single
%% cut link close, because each of them may lead queues that the clients of the other one need.
candidates(Members, Reached, Views) ->
    [Peer || {Peer, Count} <- Views, Count > length(Reached)]
        ++ [Node || 2 * length(Reached) < length(Members), Node <- Members -- Reached].

%% The kernel also accepts connections for a frozen broker, but only a running one closes them. A blackhole route raises an error.
accepts(Host, Port) ->
    case catch gen_tcp:connect(Host, Port, [{active, false}], 1000) of
        {ok, Socket} ->
            gen_tcp:shutdown(Socket, write),
            Answer = gen_tcp:recv(Socket, 0, 1000),
            gen_tcp:close(Socket),
            Answer =/= {error, timeout};
        _ -> false
    end.

close(Substitutes) ->
    persistent_term:get(ts_play_suspended, none) =:= none andalso begin
        watchdog_log:add("this broker has lost links to other brokers, and leaves its clients to ~0p", [Substitutes]),
        persistent_term:put(ts_play_suspended, clients:close())
    end,
    [{end_elections(Peer), stranded:delete_through(Peer)} || [Peer | _] <- [[Node || Node <- Substitutes, lists:member(Node, nodes())]]].

%% A Raft candidate with an outdated log can never win, but each of its attempts deposes the leader behind the cut link.
%% The peer reaches both, so it can win.
end_elections(Peer) ->
    Names = [element(1, Row) || Row <- ets:tab2list(ra_state), element(2, Row) =:= candidate],
    Names =/= [] andalso watchdog_log:add("asking ~s to stand in the elections that this broker cannot win", [Peer]),
    [rpc:cast(Peer, ra, trigger_election, [{Name, Peer}]) || Name <- Names].

%% A drained broker stays closed. So does a broker whose other listeners an operator has suspended.
reopen() ->
    Refs = persistent_term:get(ts_play_suspended, none),
    Refs =/= none andalso begin
        All = [Ref || {{acceptor, _, _} = Ref, _} <- ranch_server:get_listener_sups()],
        Refs =:= [] orelse lists:usort([ranch:get_status(Ref) || Ref <- All -- Refs]) =:= [suspended]
            orelse rabbit_maintenance:is_being_drained_local_read(node())
            orelse {[ok = ranch:resume_listener(Ref) || Ref <- All, lists:member(Ref, Refs)],
                    watchdog_log:add("this broker accepts clients again", [])},
        persistent_term:erase(ts_play_suspended)
    end.
