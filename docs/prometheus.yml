# The jobs that alerts.yml expects: an example to copy to Prometheus and to adapt. The names and addresses are those of the lab.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files: [alerts.yml]

scrape_configs:
  - job_name: rabbitmq
    static_configs: &brokers
      - targets: ['hadoop001:15692', 'hadoop002:15692', 'hadoop003:15692']

  # A few series for each queue. With many thousands of queues, add the parameter `vhost`.
  - job_name: rabbitmq-queues
    metrics_path: /metrics/detailed
    params:
      family: [queue_coarse_metrics, queue_consumer_count]
    static_configs: *brokers

  # Each proxy at its own address, with haproxy_metrics_port.
  - job_name: haproxy
    static_configs:
      - targets: ['hadoop001:8405', 'hadoop002:8405']

  # Each port for clients at each virtual IP, through the blackbox exporter with blackbox.yml.
  - job_name: rabbitmq-vip
    metrics_path: /probe
    params:
      module: [rabbitmq_tcp]
    static_configs:
      - targets: ['192.0.2.200:5673']
    relabel_configs: &probe
      - { source_labels: [__address__], target_label: __param_target }
      - { source_labels: [__address__], target_label: instance }
      - { target_label: __address__, replacement: '127.0.0.1:9115' }

  # Each certificate: haproxy_tls_port of each proxy, and the brokers' port with TLS unless it needs the PROXY protocol or
  # a client's certificate. Without TLS, remove this job.
  - job_name: rabbitmq-tls
    metrics_path: /probe
    params:
      module: [rabbitmq_tls]
    static_configs:
      - targets: ['hadoop001:5671', 'hadoop002:5671']
    relabel_configs: *probe
