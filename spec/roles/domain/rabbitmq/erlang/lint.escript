#!/usr/bin/env escript
%% Prints one line for each fault that Erlang's own tools find in these files: modules (*.erl), and
%% expressions as they are sent to a broker.

-mode(compile).

main(Files) ->
    {Sources, Sent} = lists:partition(fun(File) -> filename:extension(File) =:= ".erl" end, Files),
    Modules = lists:flatmap(fun compiled/1, Sources),
    Exports = maps:from_list([{Name, Exported} || {_, Name, Exported, _} <- Modules]),
    [check_names(Module, Exports) || Module <- Modules],
    lists:foreach(fun check_sent/1, Sent).

compiled(File) ->
    case compile:file(File, [binary, return, no_copt, no_ssa_opt, no_postopt, no_error_module_mismatch]) of
        {ok, Name, Beam, Warnings} ->
            report(Warnings),
            {ok, {_, [{exports, Exported}, {imports, Calls}]}} = beam_lib:chunks(Beam, [exports, imports]),
            [{File, Name, Exported, Calls}];
        {error, Errors, Warnings} -> report(Errors ++ Warnings), []
    end.

check_names({File, Name, _, Calls}, Exports) ->
    atom_to_list(Name) =:= filename:basename(File, ".erl") orelse say(File, "the module has another name"),
    is_taken(Name) andalso say(File, "Erlang or RabbitMQ has a module of this name"),
    [say(File, io_lib:format("~s:~s/~b is undefined", [M, F, A]))
     || {M, F, A} <- Calls, not is_defined(M, F, A, Exports)].

is_taken(Name) ->
    code:which(Name) =/= non_existing orelse lists:prefix("rabbit", atom_to_list(Name))
        orelse lists:member(Name, [amqqueue, vhost, internal_user, ra, ranch, khepri, mnesia, ssl]).

%% RabbitMQ's own modules are not here. Its oldest supported release runs on OTP 23.
is_defined(M, F, A, Exports) ->
    Later = [{lists, enumerate}, {lists, uniq}, {maps, foreach}, {maps, from_keys}, {maps, filtermap},
             {maps, merge_with}, {maps, intersect}, {maps, groups_from_list}, {binary, encode_hex}],
    case {Exports, code:ensure_loaded(M)} of
        {#{M := Exported}, _} -> lists:member({F, A}, Exported);
        {_, {module, _}} -> erlang:function_exported(M, F, A) andalso not lists:member({M, F}, Later);
        _ -> true
    end.

%% As the body of a function, so that a call of a local function is a fault.
check_sent(File) ->
    {ok, Text} = file:read_file(File),
    try
        {ok, Tokens, _} = erl_scan:string(binary_to_list(Text)),
        {ok, Body} = erl_parse:parse_exprs(Tokens),
        erl_lint:module([{attribute, 1, module, sent}, {function, 1, sent, 0, [{clause, 1, [], [], Body}]}], File)
    of
        {ok, _} -> ok;
        {error, Errors, _} -> report(Errors)
    catch error:{badmatch, Error} -> report([{File, [element(2, Error)]}])
    end.

report(ByFile) ->
    [say(File, io_lib:format("~p: ~ts", [Place, Module:format_error(Fault)]))
     || {File, Faults} <- ByFile, {Place, Module, Fault} <- Faults].

say(File, Text) -> io:format("~ts: ~ts~n", [File, Text]).
