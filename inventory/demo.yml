# What `ts-play demo` adds to lab.yml: the settings of RabbitMQ's production checklist, for three brokers on one machine.
all:
  vars:
    rabbit_automatic_updates: exclude
    rabbit_plugins: [rabbitmq_management, rabbitmq_prometheus]
    rabbit_entities_feature_flags: [all]
    rabbit_config_settings:
      vm_memory_high_watermark.absolute: 1GB
      disk_free_limit.absolute: 2GB
