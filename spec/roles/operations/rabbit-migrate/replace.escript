#!/usr/bin/env escript
%% Runs replace.erl without a broker, for one classic queue that stays, and prints what it deletes.
-mode(compile).
-export([undefined_function/3]).

main([File, Queue]) ->
    {ok, replace, Code} = compile:file(File, [binary]),
    {module, replace} = code:load_binary(replace, File, Code),
    put(filled, [name || Queue =:= "full"]),
    put(deleted, []),
    process_flag(error_handler, ?MODULE),
    Result = replace:replace(id, vhost, 2),
    process_flag(error_handler, error_handler),
    io:format("~w ~w", [Result, get(deleted)]).

%% Stands for all modules that are not loaded.
undefined_function(rabbit_amqqueue, delete, [_, IfUnused, IfEmpty, _]) ->
    put(deleted, [{IfUnused, IfEmpty} | get(deleted)]);
undefined_function(saved, queues, _) -> [{name, durable, arguments, []}];
undefined_function(staging, is_classic, _) -> true;
undefined_function(staging, filled, [_, Names]) -> [Name || Name <- get(filled), lists:member(Name, Names)];
undefined_function(job, each, [Work, Items]) -> lists:foreach(Work, Items);
undefined_function(suspended, during, [_, Work]) -> Work();
undefined_function(job, fail, _) -> failed;
undefined_function(_, _, _) -> [].
