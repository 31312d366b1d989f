%% What should be alike on all members, because clients notice it: `setup` of checklist.ts. No secrets, and
%% nothing that names a host.
-module(setup).
-export([read/0]).

read() ->
    Keys = [heartbeat, frame_max, channel_max, connection_max, max_message_size, consumer_timeout,
            proxy_protocol, auth_backends, auth_mechanisms, loopback_users, default_queue_type,
            queue_leader_locator, vm_memory_high_watermark, disk_free_limit],
    Listeners = rabbit_networking:node_listeners(node()),
    Ports = [{Protocol, Port} || {listener, _, Protocol, _, _, Port, _} <- Listeners, Protocol =/= clustering],
    Files = lists:max([0 | [N || {max_fds, N} <- lists:flatten(erlang:system_info(check_io))]]),
    Settings = [{listeners, lists:usort(Ports)}, {'open files', Files}
                | [{Key, Value} || Key <- Keys, {ok, Value} <- [application:get_env(rabbit, Key)]]],
    #{enabled => rabbit_plugins:read_enabled(rabbit_plugins:enabled_plugins_file()),
      running => [Name || {Name, _, _} <- rabbit_misc:which_applications()],
      settings => maps:from_list([{Key, unicode:characters_to_binary(io_lib:format("~0tp", [Value]))}
                                  || {Key, Value} <- Settings])}.
