%% With Khepri, a broker that has lost links to other brokers keeps its ports open, and its clients hang. No health check of
%% RabbitMQ tells whether another broker would serve them better. This loop closes the ports only while one does.
-module(isolation).
-export([watch/1, reopen/0, candidates/3, patience/1, accepts/2, end_elections/1]).

%% Rounds counts the consecutive rounds in which another broker could take the clients.
watch(Rounds) ->
    timer:sleep(500),
    watch(try act(substitutes(), Rounds + 1) catch _:_ -> catch reopen(), 0 end).

act([], _) -> reopen(), 0;
act(Substitutes, Rounds) -> Rounds >= patience(Substitutes) andalso close(Substitutes), Rounds.

%% If all brokers lose each other, the one with the first name waits until the others have closed, and then stays open.
patience(Substitutes) ->
    case node() < lists:min(Substitutes) of true -> 9; false -> 4 end.

%% A healthy cluster causes no traffic here. With Mnesia, pause_minority does this job.
substitutes() ->
    true = erlang:module_loaded(rabbit_khepri) andalso rabbit:is_running() andalso rabbit_khepri:is_enabled(),
    Members = rabbit_khepri:locally_known_nodes(),
    Reached = [Node || Node <- Members, lists:member(Node, [node() | nodes()])],
    Views = [{Peer, running_for(Peer, Members)} || Reached =/= Members, Peer <- Reached -- [node()]],
    #{ports := Ports} = clients:listeners(),
    [Node || Node <- candidates(Members, Reached, Views), [_, Host] <- [string:split(atom_to_list(Node), "@")],
             lists:any(fun(Port) -> accepts(Host, Port) end, Ports)].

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

%% The kernel also accepts connections for a frozen broker, but only a running one closes them.
accepts(Host, Port) ->
    case gen_tcp:connect(Host, Port, [{active, false}], 1000) of
        {ok, Socket} ->
            gen_tcp:shutdown(Socket, write),
            Answer = gen_tcp:recv(Socket, 0, 1000),
            gen_tcp:close(Socket),
            Answer =/= {error, timeout};
        _ -> false
    end.

close(Substitutes) ->
    persistent_term:get(ts_play_closed, false) orelse begin
        persistent_term:put(ts_play_closed, true),
        logger:warning("ts-play: this broker has lost links to other brokers, and leaves its clients to ~p", [Substitutes]),
        clients:close(),
        catch [exit(Client, kill) || Client <- rabbit_networking:local_non_amqp_connections()]
    end,
    catch begin
        [Peer | _] = [Node || Node <- Substitutes, lists:member(Node, nodes())],
        end_elections(Peer),
        stranded:delete_through(Peer)
    end.

%% A Raft candidate with an outdated log can never win, but each of its attempts deposes the leader behind the cut link.
%% The peer reaches both, so it can win.
end_elections(Peer) ->
    [rpc:cast(Peer, ra, trigger_election, [{element(1, Row), Peer}]) || Row <- ets:tab2list(ra_state), element(2, Row) =:= candidate].

%% A drained broker stays closed.
reopen() ->
    persistent_term:get(ts_play_closed, false) andalso begin
        rabbit_maintenance:is_being_drained_local_read(node()) orelse rabbit_maintenance:resume_all_client_listeners(),
        persistent_term:put(ts_play_closed, false)
    end.
