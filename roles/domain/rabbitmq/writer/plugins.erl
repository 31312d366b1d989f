%% The plugins of a running node.
-module(plugins).
-export([state/0, enable/1, disable/1]).
-import(prelude, [text/1, texts/1]).

state() ->
    Needed = fun(Name) -> case application:get_key(Name, applications) of {ok, Names} -> Names; _ -> [] end end,
    Running = [{text(Name), texts(Needed(Name))} || {Name, _, _} <- rabbit_misc:which_applications()],
    #{enabled => enabled(), running => maps:from_list(Running)}.

%% The same steps as `rabbitmq-plugins enable` and `disable`.
enable(Names) ->
    [] = Names -- [text(element(2, Plugin)) || Plugin <- rabbit_plugins:list(rabbit_plugins:plugins_dir())],
    switch_to(lists:usort(enabled() ++ Names)).

disable(Names) -> switch_to(lists:usort(enabled()) -- Names).

switch_to(Names) ->
    File = enabled_file(),
    Text = io_lib:format("~p.~n", [[binary_to_atom(Name, utf8) || Name <- Names]]),
    ok = file:write_file(File ++ ".ts-play", Text),
    ok = file:rename(File ++ ".ts-play", File),
    {ok, _, _} = rabbit_plugins:ensure(File).

enabled() -> texts(rabbit_plugins:read_enabled(enabled_file())).
enabled_file() -> element(2, application:get_env(rabbit, enabled_plugins_file)).
