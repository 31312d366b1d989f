# The hosts of empty.profile.yml, with what Ansible needs.
packages:
  # For Keepalived's check.
  - curl
  - python3
  - python3-apt
offered:
  - rabbitmq-server
  - haproxy
  - keepalived
