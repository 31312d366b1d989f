%% Publisher confirms, for code that acknowledges a message only after another queue has accepted it.
-module(confirms).
-export([track/1, are_positive/2]).

%% Call it on a channel in confirm mode before publishing, in the process that calls are_positive/2.
track(Channel) -> amqp_channel:register_confirm_handler(Channel, self()).

%% Whether all messages since the last call were confirmed. wait_for_confirms alone misses a nack that
%% arrived before it was called. The channel sends each nack to the handler before it answers that call.
are_positive(Channel, Seconds) ->
    has_no_nack((catch amqp_channel:wait_for_confirms(Channel, Seconds)) =:= true).

has_no_nack(SoFar) ->
    receive
        {'basic.ack', _, _} -> has_no_nack(SoFar);
        {'basic.nack', _, _, _} -> has_no_nack(false)
    after 0 -> SoFar
    end.
