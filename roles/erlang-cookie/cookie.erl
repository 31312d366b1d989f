%% A running node accepts a new cookie without a restart and uses it for new connections. A node that is still
%% waiting for its cluster needs a restart: it tried to connect with the old cookie, and does not try again.
%% A paused node keeps trying, and a restart would open it to clients without a majority.
-module(cookie).
-export([set/1]).

set(Cookie) ->
    case rabbit:is_running() orelse cluster:state() =:= paused orelse (catch cluster:members()) =:= [node()] of
        true -> true = erlang:set_cookie(node(), binary_to_atom(Cookie, utf8)), accepted;
        false -> waits
    end.
