# The cluster of the original tutorial, with a ram node and compiled proxies.
# Use these passwords only in the lab.
all:
  vars:
    ansible_connection: lab
    lab_name: lab
    ansible_user: root
  children:
    brokers:
      vars:
        rabbit_cluster_name: lab
        rabbit_admin_user: admin
        rabbit_admin_password: lab-admin-password
        ha_policy_mode: all
        ha_policy_replication: mirrored
      hosts:
        hadoop001:
          ansible_host: 192.0.2.11
        hadoop002:
          ansible_host: 192.0.2.12
          rabbit_node_type: ram
        hadoop003:
          ansible_host: 192.0.2.13
    proxies:
      vars:
        haproxy_install: source
        haproxy_version: 2.6.12
        haproxy_source: /var/cache/ts-play/sources/haproxy-2.6.12.tar.gz
        haproxy_sha256: 58f9edb26bf3288f4b502658399281cc5d6478468bd178eafe579c8f41895854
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
