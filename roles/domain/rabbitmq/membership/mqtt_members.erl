%% Before RabbitMQ 3.12, the MQTT plugin keeps client ids in a Raft cluster of its own.
-module(mqtt_members).
-export([remove/1]).

%% As `rabbitmqctl decommission_mqtt_node`. A forgotten node would stay a member, and count as one that has
%% failed. Without a majority this can't work, which must not keep the node in the cluster.
remove(Node) ->
    is_pid(whereis(mqtt_node)) andalso prelude:within(20000, fun() -> rabbit_mqtt_collector:leave(Node) end, false).
