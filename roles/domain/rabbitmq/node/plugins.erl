%% The plugins of a running node.
-module(plugins).
-export([state/0, enable/1, disable/1, dependents/2, provided/0]).
-import(prelude, [text/1, texts/1]).

state() ->
    Running = [{text(Name), texts(needed(Name))} || {Name, _, _} <- rabbit_misc:which_applications()],
    #{enabled => enabled(), running => maps:from_list(Running)}.

%% The types of exchanges, components of parameters and keys of policies that the node knows.
provided() ->
    Of = fun(Class) -> [text(Name) || {Name, _} <- rabbit_registry:lookup_all(Class)] end,
    case rabbit:is_running() of
        true -> #{exchanges => Of(exchange), parameters => Of(runtime_parameter), policies => Of(policy_validator)};
        false -> null
    end.

%% The exchanges and parameters that would stop working if these plugins were disabled.
dependents(Leaving, Wanted) ->
    Atoms = fun(Names) -> [binary_to_atom(Name, utf8) || Name <- Names] end,
    Kept = with_dependencies([rabbit | Atoms((enabled() -- Leaving) ++ Wanted)], []),
    Users = [{exchange, element(3, X), #{what => exchange, vhost => Vhost, name => Name}}
             || X <- rabbit_exchange:list(), {resource, Vhost, _, Name} <- [element(2, X)]]
        ++ [{runtime_parameter, binary_to_atom(Component, utf8),
             #{what => parameter, vhost => Vhost, component => Component, name => Name}}
            || Pairs <- rabbit_runtime_parameters:list(),
               #{vhost := Vhost, component := Component, name := Name} <- [maps:from_list(Pairs)]],
    [#{plugin => Plugin, item => Item}
     || Plugin <- Atoms(Leaving), Stopping <- [with_dependencies([Plugin], []) -- Kept],
        {Class, Type, Item} <- Users, {ok, Module} <- [rabbit_registry:lookup_module(Class, Type)],
        {ok, Application} <- [application:get_application(Module)], lists:member(Application, Stopping)].

with_dependencies([], Seen) -> Seen;
with_dependencies([Name | Rest], Seen) ->
    case lists:member(Name, Seen) of
        true -> with_dependencies(Rest, Seen);
        false -> with_dependencies(needed(Name) ++ Rest, [Name | Seen])
    end.

needed(Name) -> case application:get_key(Name, applications) of {ok, Names} -> Names; _ -> [] end.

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
