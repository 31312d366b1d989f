%% Reads the members of a cluster from the files of a node's Khepri store. It needs no running node.
%%
%% Khepri's log is a Ra log. Each change of the membership is an entry with the whole new list. Entries are
%% in the write-ahead log (*.wal), which the node's other Ra servers share, later in a segment, and in the
%% end part of a snapshot. The latest one counts; without any, the members of the first start, in `config`.
-module(khepri_members).
-export([print/0]).

%% For the folder in the environment variable RA: the members as in Mnesia's cluster_nodes.config, and the
%% term and index of the latest change: {[rabbit@a,rabbit@b],[rabbit@a,rabbit@b],{2,14}}.
print() ->
    Ra = os:getenv("RA"),
    Configs = [{filelib:last_modified(File), filename:dirname(File), Config}
               || File <- files(Ra, "*/config"),
                  {ok, [#{id := {rabbitmq_metadata, _}} = Config]} <- [file:consult(File)]],
    case lists:sort(Configs) of
        [] -> ok;
        Known ->
            {_, Folder, #{uid := Uid, initial_members := First}} = lists:last(Known),
            All = [{{0, 0}, nodes_of(First)}]
                ++ lists:flatmap(fun in_snapshot/1, files(Folder, "snapshot*/*/snapshot.dat"))
                ++ lists:flatmap(fun in_segment/1, files(Folder, "*.segment"))
                ++ lists:append([in_wal(File, Uid) || File <- files(Ra, "*.wal")]),
            {Latest, Members} = lists:last(lists:keysort(1, All)),
            io:format("~0p~n", [{Members, Members, Latest}])
    end,
    halt(0).

in_snapshot(File) ->
    try
        {ok, Device} = file:open(File, [read, raw, binary]),
        {ok, <<"RASN", _:8, _:32, Size:32>>} = file:read(Device, 13),
        {ok, Meta} = file:read(Device, Size),
        #{index := Index, term := Term, cluster := Cluster} = binary_to_term(Meta),
        [{{Term, Index}, nodes_of(Cluster)}]
    catch _:_ -> []
    end.

in_segment(File) ->
    case read(File) of
        <<"RASG", _:16, Count:16, Table:Count/binary-unit:256, _/binary>> = Log ->
            changes(Log, fun(Offset) ->
                hd([{Term, Index} || <<Index:64, Term:64, At:64, _:64>> <= Table, At =:= Offset])
            end);
        _ -> []
    end.

%% A server's first entry has its Uid and a number. The later ones have only the number.
in_wal(File, Uid) ->
    Log = read(File),
    Length = byte_size(Uid),
    Number = case binary:match(Log, <<Length:16, Uid/binary>>) of
        {At, _} -> <<_:2, First:22>> = binary:part(Log, At - 3, 3), First;
        _ -> none
    end,
    changes(Log, fun(Offset) ->
        <<Index:64, Term:64>> = binary:part(Log, Offset - 16, 16),
        <<_:2, Own:22>> = binary:part(Log, Offset - 27, 3),
        true = binary:part(Log, Offset - 24 - Length, Length) =:= Uid orelse Own =:= Number,
        {Term, Index}
    end).

%% The entries are found by their text, because decoding a whole log takes long.
changes(Log, PlaceOf) ->
    Starts = [<<131, 104, 4, 119, 18, "$ra_cluster_change">>, <<131, 104, 4, 100, 0, 18, "$ra_cluster_change">>],
    lists:append([try
        {_, _, Cluster, _} = binary_to_term(binary:part(Log, Offset, byte_size(Log) - Offset)),
        [{PlaceOf(Offset), [_ | _] = nodes_of(Cluster)}]
    catch _:_ -> []
    end || {Offset, _} <- binary:matches(Log, Starts)]).

nodes_of(Cluster) when is_map(Cluster) -> nodes_of(maps:keys(Cluster));
nodes_of(Servers) -> [Node || {rabbitmq_metadata, Node} <- Servers].

files(Folder, Pattern) -> filelib:wildcard(filename:join(Folder, Pattern)).

read(File) ->
    case file:read_file(File) of {ok, Bytes} -> Bytes; _ -> <<>> end.
