rabbitmq_seed: "{{ groups['brokers'] | first }}"
rabbitmq_admin_user: admin
rabbitmq_admin_password: bench-admin-password

haproxy_port: 5673
haproxy_stats_port: 8100
haproxy_stats_user: admin
haproxy_stats_password: bench-stats-password

keepalived_auth_password: bench-vr
keepalived_virtual_addresses: [192.0.2.200/24]
