# Hosts without RabbitMQ, Erlang and the proxies, whose packages are in a local repository.
offered:
  - rabbitmq-server
  - haproxy
  - keepalived
