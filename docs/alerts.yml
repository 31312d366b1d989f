# Alerts for a RabbitMQ cluster: an example to copy to Prometheus (`rule_files`) and to adapt.
# The rules expect one cluster, with the jobs of prometheus.yml. rabbitmq/runbook.md shows how to enable the metrics.
groups:
  - name: rabbitmq
    rules:
      - alert: RabbitMQBrokerDown
        expr: up{job="rabbitmq"} == 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: The broker {{ $labels.instance }} does not answer. The others serve its clients, but one more failure may stop queues.

      # Precise for queues with a member on every broker, such as those of a cluster with three.
      - alert: RabbitMQNoMajority
        expr: sum by (job) (up{job="rabbitmq"}) <= count by (job) (up{job="rabbitmq"}) / 2
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: Half of the brokers or more are down. Quorum queues have no majority and accept no messages.

      # RabbitMQ 3.13 and later. A broker that is down is no partition.
      - alert: RabbitMQPartition
        expr: (rabbitmq_unreachable_cluster_peers_count{job="rabbitmq"} > 0) unless on (job) (up{job="rabbitmq"} == 0)
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: The broker {{ $labels.instance }} runs, but can't reach {{ $value }} members of its cluster.

      - alert: RabbitMQMemoryAlarm
        expr: rabbitmq_alarms_memory_used_watermark{job="rabbitmq"} == 1
        labels: { severity: critical }
        annotations:
          summary: The broker {{ $labels.instance }} uses too much memory. Publishers are blocked on all brokers.

      - alert: RabbitMQDiskAlarm
        expr: rabbitmq_alarms_free_disk_space_watermark{job="rabbitmq"} == 1
        labels: { severity: critical }
        annotations:
          summary: The broker {{ $labels.instance }} has too little free disk space. Publishers are blocked on all brokers.

      - alert: RabbitMQMemoryNearLimit
        expr: rabbitmq_process_resident_memory_bytes{job="rabbitmq"} > 0.8 * rabbitmq_resident_memory_limit_bytes{job="rabbitmq"}
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: The broker {{ $labels.instance }} uses more than 80 % of the memory at which publishers are blocked.

      - alert: RabbitMQDiskNearLimit
        expr: rabbitmq_disk_space_available_bytes{job="rabbitmq"} < 2 * rabbitmq_disk_space_available_limit_bytes{job="rabbitmq"}
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: The free disk space of {{ $labels.instance }} is less than twice the limit at which publishers are blocked.

      - alert: RabbitMQDiskFullSoon
        expr: predict_linear(rabbitmq_disk_space_available_bytes{job="rabbitmq"}[6h], 24 * 3600) < rabbitmq_disk_space_available_limit_bytes{job="rabbitmq"}
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: If the disk of {{ $labels.instance }} fills up as fast as in the last 6 hours, publishers are blocked within a day.

      # RabbitMQ 3.9 and later.
      - alert: RabbitMQMessagesDropped
        expr: sum by (job, instance) (increase(rabbitmq_global_messages_unroutable_dropped_total{job="rabbitmq"}[5m])) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The broker {{ $labels.instance }} drops messages, because no queue is bound for them.

      - alert: RabbitMQOpenFilesNearLimit
        expr: rabbitmq_process_open_fds{job="rabbitmq"} > 0.8 * rabbitmq_process_max_fds{job="rabbitmq"}
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: The broker {{ $labels.instance }} uses more than 80 % of its open files. Without any left it refuses connections.

  # Only a queue's leader reports it, so the rules drop the label of the broker. A stream keeps the messages that were read:
  # leave streams out by their names, as in queue!~"events.*".
  - name: rabbitmq-queues
    rules:
      - alert: RabbitMQQueueGrowing
        expr: |
          max by (vhost, queue) (rabbitmq_detailed_queue_messages_ready{job="rabbitmq-queues"}) > 1000
            > max by (vhost, queue) (max_over_time(rabbitmq_detailed_queue_messages_ready{job="rabbitmq-queues"}[5m] offset 10m))
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: The queue {{ $labels.queue }} in {{ $labels.vhost }} has grown for 30 minutes, to {{ $value }} messages. Its consumers don't keep up.

      - alert: RabbitMQQueueWithoutConsumers
        expr: |
          max by (vhost, queue) (rabbitmq_detailed_queue_messages_ready{job="rabbitmq-queues"}) > 0
            and max by (vhost, queue) (rabbitmq_detailed_queue_consumers{job="rabbitmq-queues"}) == 0
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: The queue {{ $labels.queue }} in {{ $labels.vhost }} has {{ $value }} messages and no consumer.

  # `proxy` is a section of haproxy.cfg: rabbitmq_cluster for AMQP, and one for each other protocol. HAProxy 2.4 and later.
  - name: proxies
    rules:
      - alert: HAProxyDown
        expr: up{job="haproxy"} == 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: The proxy {{ $labels.instance }} does not answer, and can't take the virtual IP.

      - alert: HAProxyWithoutBroker
        expr: haproxy_backend_active_servers{job="haproxy", proxy=~"rabbitmq_cluster.*"} == 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: The proxy {{ $labels.instance }} has no broker for the clients of {{ $labels.proxy }}.

      - alert: HAProxyBrokerDown
        expr: haproxy_server_status{job="haproxy", proxy=~"rabbitmq_cluster.*", state=~"DOWN|NOLB"} == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The broker {{ $labels.server }} fails the check of {{ $labels.proxy }} on {{ $labels.instance }}.

      - alert: HAProxyBrokerDrained
        expr: haproxy_server_status{job="haproxy", proxy=~"rabbitmq_cluster.*", state=~"DRAIN|MAINT"} == 1
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: The broker {{ $labels.server }} is out of service in {{ $labels.proxy }} on {{ $labels.instance }}. Finish the operation that took it out.

      - alert: HAProxyConnectionsNearLimit
        expr: |
          haproxy_frontend_current_sessions{job="haproxy", proxy=~"rabbitmq_cluster.*"}
            > 0.8 * haproxy_frontend_limit_sessions{job="haproxy"}
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The proxy {{ $labels.instance }} uses more than 80 % of the connection limit of {{ $labels.proxy }}. At the limit, new clients wait.

  - name: probes
    rules:
      - alert: VirtualIPDown
        expr: probe_success{job="rabbitmq-vip"} == 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: Clients can't connect to {{ $labels.instance }}.

      - alert: CertificateExpiresSoon
        expr: (probe_ssl_earliest_cert_expiry{job="rabbitmq-tls"} - time()) / 86400 < 30 > 0
        labels: { severity: warning }
        annotations:
          summary: The certificate of {{ $labels.instance }} expires in {{ $value | printf "%.0f" }} days.

      - alert: CertificateExpired
        expr: probe_ssl_earliest_cert_expiry{job="rabbitmq-tls"} <= time()
        labels: { severity: critical }
        annotations:
          summary: The certificate of {{ $labels.instance }} has expired. Clients refuse it.

      - alert: TLSHandshakeFails
        expr: probe_success{job="rabbitmq-tls"} == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: No connection with TLS to {{ $labels.instance }} succeeds.

      - alert: ProbesMissing
        expr: up{job=~"rabbitmq-(vip|tls)"} == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The blackbox exporter does not answer, so nothing watches {{ $labels.instance }}.
