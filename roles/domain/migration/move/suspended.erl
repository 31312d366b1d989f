%% Holds processes of the cluster still for a moment.
-module(suspended).
-export([during/2]).

%% Runs Work while each {Node, Process} is suspended.
during(Processes, Work) ->
    Guards = lists:map(fun guard/1, Processes),
    try Work()
    after [begin Guard ! resume, receive {'DOWN', Ref, _, _, _} -> ok end end || {Guard, Ref} <- Guards]
    end.

%% A process on the same node suspends it, and resumes it also if this node dies.
guard({Node, Process}) ->
    Job = self(),
    {Guard, Ref} = spawn_monitor(Node, fun() ->
        Watch = monitor(process, Job),
        catch sys:suspend(Process, 10000),
        Job ! {suspended, self()},
        receive resume -> ok; {'DOWN', Watch, _, _, _} -> ok end,
        catch sys:resume(Process, 10000)
    end),
    receive
        {suspended, Guard} -> ok;
        {'DOWN', Ref, _, _, _} = Down -> self() ! Down
    after 15000 -> ok
    end,
    {Guard, Ref}.
