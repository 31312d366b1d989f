# Builds a cluster manually, with common mistakes. On each host, hadoop001 first.
# $COOKIE is the cookie of hadoop001. $START is `hand` for a manual start, `service` for systemd. $DOMAIN is empty, or the
# end of long node names, as in `.lan`.
set -e
first=hadoop001$DOMAIN
case $(hostname)$DOMAIN in "$first") ;; *) joins=yes ;; esac

if [ -n "$joins" ] || [ "$START" = hand ]; then
  systemctl stop rabbitmq-server
  printf '%s' "$COOKIE" >/tmp/cookie
  install -o rabbitmq -g rabbitmq -m 400 /tmp/cookie /var/lib/rabbitmq/.erlang.cookie
  install -m 777 /tmp/cookie /root/.erlang.cookie
  if [ "$START" = hand ]; then rabbitmq-server start -detached; else systemctl start rabbitmq-server; fi
  sleep 5
  rabbitmqctl await_startup
fi

if [ -n "$joins" ]; then
  rabbitmqctl stop_app
  rabbitmqctl reset
  # Without `--ram` where it is no longer possible.
  rabbitmqctl join_cluster --ram "rabbit@$first" || rabbitmqctl join_cluster "rabbit@$first"
  rabbitmqctl start_app
else
  rabbitmqctl set_policy ha-all '^' '{"ha-mode":"all"}' || :
  rabbitmqctl set_policy ha-two '^' '{"ha-mode":"exactly","ha-params":2,"ha-sync-mode":"automatic"}' || :
  # An administrator, and an application with its queue.
  rabbitmqctl add_user ops ops-password
  rabbitmqctl set_user_tags ops administrator
  rabbitmqctl set_permissions ops '.*' '.*' '.*'
  rabbitmqctl add_user app app-password
  rabbitmqctl set_permissions app '.*' '.*' '.*'
  rabbitmqctl set_vhost_limits '{"max-queues":1000}'
  rabbitmqctl set_operator_policy --apply-to queues limit '^orders' '{"max-length":5000}'
  cat >/tmp/orders.json <<'END'
{"exchanges": [{"name": "orders", "vhost": "/", "type": "topic", "durable": true, "auto_delete": false, "internal": false, "arguments": {}}],
 "queues": [{"name": "orders.new", "vhost": "/", "durable": true, "auto_delete": false, "arguments": {"x-max-length": 1000}}],
 "bindings": [{"source": "orders", "vhost": "/", "destination": "orders.new", "destination_type": "queue", "routing_key": "new.#", "arguments": {}}]}
END
  rabbitmqctl import_definitions /tmp/orders.json
  # RabbitMQ 4.3 needs the exchange for this.
  rabbitmqctl set_topic_permissions app orders '^new' '.*'
fi
