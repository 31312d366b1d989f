# Deprecated: lab.yml has these settings now. The file remains for commands with `-i lab.yml -i demo.yml`.
all:
  vars:
    rabbit_automatic_updates: exclude
    rabbit_plugins: [rabbitmq_management, rabbitmq_prometheus]
    rabbit_entities_feature_flags: [all]
    rabbit_config_settings:
      vm_memory_high_watermark.absolute: 1GB
      disk_free_limit.absolute: 2GB
