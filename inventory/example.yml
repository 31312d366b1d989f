# A cluster on real servers: copy this file, change names and addresses, and run `ts-play site.ts -i FILE --check`.
# docs/reference/variables.md explains all variables.
brokers:
  hosts:
    mq1:
    mq2:
    mq3:

proxies:
  hosts:
    mq1:
    mq2:
  vars:
    # An unused address in the proxies' network. Clients connect to it, on port 5673.
    keepalived_vips: [192.0.2.200/24]
    # No other VRRP group in that network may have this number.
    keepalived_virtual_router_id: 51
    # The proxies get the distribution's HAProxy and Keepalived. To compile one instead, name its version:
    # haproxy_version: 3.0.11
    # Without access to upstream, also name a mirror or a file on the controller:
    # haproxy_source: sources/haproxy-3.0.11.tar.gz

# Unused, until `ts-play scale-out.ts -i FILE --node mq4` makes one a broker.
spares:
  hosts:
    mq4:

all:
  hosts:
    mq1: { ansible_host: 192.0.2.11 }
    mq2: { ansible_host: 192.0.2.12 }
    mq3: { ansible_host: 192.0.2.13 }
    mq4: { ansible_host: 192.0.2.14 }
  vars:
    # The SSH login: root, or a user with sudo (-K asks for its password). ~/.ssh/config and the agent apply.
    ansible_user: ops
    # ansible_ssh_common_args: -J bastion.example.com
    # With several networks, name the one in which the hosts reach each other. The administrative ports listen only there.
    # rabbit_cluster_network: 192.0.2.0/24
    rabbit_cluster_name: production
    # Needed only before RabbitMQ 4, as on Debian 12. Mirrored queues can lose messages in a network partition.
    # ha_policy_replication: mirrored
    # Passwords from the environment. docs/guide/secrets.md has other ways, such as a vault.
    rabbit_admin_password: !secret-env RABBIT_ADMIN_PASSWORD
    haproxy_stats_password: !secret-env HAPROXY_STATS_PASSWORD
    # At most 8 characters.
    keepalived_auth_pass: !secret-env KEEPALIVED_AUTH_PASS
