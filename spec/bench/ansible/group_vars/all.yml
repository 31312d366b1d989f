# True for the cluster of `init`: packages on empty hosts, and no ram node.
from_packages: false

rabbitmq_seed: "{{ groups['brokers'] | first }}"
rabbitmq_admin_user: admin
rabbitmq_admin_password: bench-admin-password
rabbitmq_node_types: "{{ {} if from_packages else {'hadoop002': 'ram'} }}"

haproxy_version: 2.6.12
haproxy_sha256: 58f9edb26bf3288f4b502658399281cc5d6478468bd178eafe579c8f41895854
haproxy_port: 5673
haproxy_stats_port: 8100
haproxy_stats_user: admin
haproxy_stats_password: bench-stats-password

keepalived_version: 2.2.7
keepalived_sha256: c61940d874154a560a54627ecf7ef47adebdf832164368d10bf242a4d9b7d49d
keepalived_auth_password: bench-vr
keepalived_virtual_addresses: [192.0.2.200/24]

# On the controller.
source_folder: /var/cache/ts-play/sources
