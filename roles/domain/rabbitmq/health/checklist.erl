%% What RabbitMQ's production checklist is about: `Checklist` of checklist.ts. Null is what a version or a
%% stopped application can't report.
-module(checklist).
-export([read/0]).

read() ->
    Runs = ask(fun rabbit:is_running/0) =:= true,
    #{diskLimit => number(Runs andalso ask(fun rabbit_disk_monitor:get_disk_free_limit/0)),
      diskFree => number(ask(fun rabbit_disk_monitor:get_disk_free/0)),
      memoryLimit => number(ask(fun vm_memory_monitor:get_memory_limit/0)),
      memoryUsed => number(ask(fun vm_memory_monitor:get_process_memory/0)),
      memory => number(ask(fun vm_memory_monitor:get_total_memory/0)),
      files => number(catch lists:max([N || {max_fds, N} <- lists:flatten(erlang:system_info(check_io))])),
      cores => erlang:system_info(schedulers_online),
      anonymous => ask_if(Runs, fun anonymous/0),
      oldTls => ask(fun old_tls/0),
      guest => ask_if(Runs, fun guest/0),
      partitionHandling => case Runs andalso ask(fun rabbit_khepri:is_enabled/0) =/= true of
          true -> cluster:partition_handling();
          false -> null
      end,
      prometheus => ask_if(Runs, fun() ->
          lists:keymember(rabbitmq_prometheus, 1, rabbit_misc:which_applications())
      end),
      setup => ask_if(Runs, fun() -> setup:read() end),
      deprecated => ask_if(Runs, fun() -> maps:keys(rabbit_deprecated_features:list(used)) end)}.

%% Most answers come from processes of the broker, which may hang.
ask(Fun) -> prelude:within(5000, Fun, null).

ask_if(true, Fun) -> ask(Fun);
ask_if(false, _) -> null.

number(Number) when is_integer(Number) -> Number;
number(_) -> null.

env(Key) -> application:get_env(rabbit, Key, []).

anonymous() ->
    [User, Password] = [env(anonymous_login_user), env(anonymous_login_pass)],
    true = is_binary(User) andalso is_binary(Password) andalso lists:member('ANONYMOUS', env(auth_mechanisms))
        andalso not lists:member(User, env(loopback_users)),
    {ok, _} = rabbit_access_control:check_user_pass_login(User, Password),
    User.

old_tls() ->
    true = env(ssl_listeners) =/= [],
    Versions = proplists:get_value(versions, env(ssl_options), proplists:get_value(supported, ssl:versions())),
    [Version || Version <- Versions, lists:member(Version, [sslv3, tlsv1, 'tlsv1.1'])].

guest() ->
    {ok, _} = rabbit_auth_backend_internal:user_login_authentication(<<"guest">>, [{password, <<"guest">>}]),
    case lists:member(<<"guest">>, env(loopback_users)) of true -> local; false -> anywhere end.
