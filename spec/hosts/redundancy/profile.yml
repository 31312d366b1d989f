# RabbitMQ is not installed, as on a new server.
packages: [curl]
offered: [rabbitmq-server, haproxy, keepalived]
