rabbitmq_cluster_name: rabbitmq-ha
rabbitmq_node_type: disc
rabbitmq_plugins: [rabbitmq_management]
# `amq.` queues belong to the broker.
rabbitmq_policy_pattern: ^(?!amq\.).*
