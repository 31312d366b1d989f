%% What decides whether a broker rejects a feature of rejections.ts.
-module(rejections).
-export([runtime/0, is_unverified/1]).

%% The actual state of deprecated features, because distributions change their defaults. An enabled flag denies the feature.
runtime() ->
    Flags = prelude:attempt(fun() -> maps:keys(rabbit_deprecated_features:list(all)) end, []),
    #{version => prelude:text(rabbit_misc:version()), erlang => prelude:text(erlang:system_info(otp_release)),
      permitted => maps:from_list([{Name, not rabbit_feature_flags:is_enabled(Name)} || Name <- Flags])}.

%% Whether a shovel or federation upstream has a TLS URI that leaves peer verification to Erlang's default.
is_unverified(Parameter) ->
    Fields = prelude:attempt(fun() -> maps:to_list(prelude:as_map(prelude:field(value, Parameter))) end, []),
    Uris = lists:flatten([Value || {Key, Value} <- Fields,
                                   lists:member(Key, [<<"uri">>, <<"src-uri">>, <<"dest-uri">>])]),
    not lists:keymember(verify, 1, application:get_env(amqp_client, ssl_options, []))
        andalso [Uri || <<"amqps://", _/binary>> = Uri <- Uris, re:run(Uri, "[?&]verify=") =:= nomatch] =/= [].
