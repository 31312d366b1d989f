# The software on the hosts of inventory/lab.yml, in addition to what the lab itself needs. docs/guide/testing.md explains the keys.
packages:
  - less
  - curl
  # Every host has an installed and running broker, which is not in a cluster yet.
  - rabbitmq-server
  # For Ansible, which is benchmarked on the same hosts.
  - python3

offered:
  # To build HAProxy and Keepalived.
  - gcc
  - make
  - pkg-config
  - autoconf
  - automake
  - libc6-dev
  - libcrypt-dev
  - libssl-dev
  - libpcre2-dev
  - zlib1g-dev
  - libsystemd-dev
  - libnl-3-dev
  - libnl-genl-3-dev
  # Small packages, to test package tasks.
  - hello
  - jq
  - tree
  - socat
  # To install it again on a host where it was removed.
  - rabbitmq-server

removed:
  - /var/lib/rabbitmq/mnesia
  - /var/lib/rabbitmq/.erlang.cookie
  - /root/.erlang.cookie
  - /var/log/rabbitmq/*

sources:
  - haproxy
  - keepalived
