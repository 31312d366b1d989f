%% Calls a program and marks its result, so that it is found in whatever erl_call or rabbitmqctl print.
%% No mark stands here in one piece, because an error of those tools may quote the code.
-module(envelope).
-export([answer/2, done/2, word/2]).

%% JSON, compressed, in pieces that erl_call prints as text. A script can't read that, so the last piece
%% tells it whether the application runs.
answer(Fun, Args) ->
    try base64:encode(zlib:gzip(iolist_to_binary(rabbit_json:encode(apply(Fun, Args))))) of
        Packed ->
            Runs = case catch rabbit:is_running() of true -> "-RUNNING"; _ -> "" end,
            ["TSPLAY:"] ++ pieces(binary_to_list(Packed)) ++ [":" ++ "END" ++ Runs]
    catch _:Why -> ["TSPLAY:!", base64:encode_to_string(reason(Why)), ":" ++ "END"]
    end.

done(Fun, Args) ->
    try apply(Fun, Args) of
        _ -> list_to_atom("ts_play_" ++ "done")
    catch _:Why -> "TS-PLAY " ++ "FAILED: " ++ reason(Why)
    end.

word(Fun, Args) ->
    try "TSPLAY=" ++ binary_to_list(prelude:text(apply(Fun, Args))) ++ ":" ++ "END"
    catch _:Why -> "TS-PLAY " ++ "FAILED: " ++ reason(Why)
    end.

pieces(Text) when length(Text) > 30000 ->
    {Piece, Rest} = lists:split(30000, Text),
    [Piece | pieces(Rest)];
pieces(Text) -> [Text].

reason(Text) when is_binary(Text) -> [max(C, 32) || <<C>> <= Text, C < 127];
reason(Why) -> [C || C <- lists:sublist(lists:flatten(io_lib:format("~0p", [Why])), 1500), C > 31, C < 127].
