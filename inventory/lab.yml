# The cluster of `ts-play demo`. `ts-play lab up --profile inventory/lab.profile.yml` boots these hosts on this machine.
# docs/reference/variables.md explains the variables of the roles. Use these passwords only in the lab.
all:
  vars:
    ansible_connection: lab
    lab_name: lab
    ansible_user: root
    # The three brokers share the memory and the disk of one machine.
    rabbit_config_settings:
      vm_memory_high_watermark.absolute: 1GB
      disk_free_limit.absolute: 2GB
  children:
    brokers:
      vars:
        # Debian 12 has RabbitMQ 3.10, whose mirrored queues can lose messages in a network partition.
        ha_policy_replication: mirrored
        rabbit_cluster_name: lab
        rabbit_admin_user: admin
        rabbit_admin_password: lab-admin-password
      hosts:
        hadoop001:
          ansible_host: 192.0.2.11
        hadoop002:
          ansible_host: 192.0.2.12
        hadoop003:
          ansible_host: 192.0.2.13
    proxies:
      vars:
        # The lab has no Internet access, so it compiles the source archives of its Debian release.
        haproxy_install: source
        haproxy_version: 2.6.12
        haproxy_source: /var/cache/ts-play/sources/haproxy-2.6.12.tar.gz
        haproxy_sha256: 58f9edb26bf3288f4b502658399281cc5d6478468bd178eafe579c8f41895854
        # These flags save minutes of compiling: no optimization, warnings or threads. Do not copy them to real servers.
        haproxy_flags:
          - TARGET=linux-glibc
          - USE_OPENSSL=1
          - USE_PCRE2=1
          - USE_ZLIB=1
          - USE_SYSTEMD=1
          - USE_PROMEX=1
          - USE_THREAD=
          - CPU_CFLAGS=-O0 -w -pipe -ftrack-macro-expansion=0
          - WARN_CFLAGS=
          - DEBUG=
        keepalived_configure_flags: [CFLAGS=-O0 -g0 -pipe -ftrack-macro-expansion=0, --disable-hardening]
        haproxy_stats_user: admin
        haproxy_stats_password: lab-stats-password
        keepalived_install: source
        keepalived_version: 2.2.7
        keepalived_source: /var/cache/ts-play/sources/keepalived-2.2.7.tar.gz
        keepalived_sha256: c61940d874154a560a54627ecf7ef47adebdf832164368d10bf242a4d9b7d49d
        keepalived_auth_pass: lab-vrrp
        keepalived_vips: [192.0.2.200/24]
      hosts:
        hadoop001:
        hadoop002:
    # Booted only by `lab up --hosts 4` or `--hosts 5`, and unused until a playbook adds them to another group.
    spares:
      hosts:
        hadoop004:
          ansible_host: 192.0.2.14
        hadoop005:
          ansible_host: 192.0.2.15
