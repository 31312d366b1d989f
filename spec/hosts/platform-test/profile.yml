# As on a new server, nothing is installed: `npm run test:platform` must install what its tests need.
offered:
  - acl
  - attr
  - cron
  - curl
  - git
  - openssh-client
  - openssl
  - python3
  - python3-venv
  - tree
  - tzdata
  - unzip
  - ufw
  - unattended-upgrades
  - rabbitmq-server
  - haproxy
  - keepalived
